"""The archive of a real broker, in real servers."""
import subprocess

from archive.servers import Garage, Minio, garage, minio, output_of, rclone
from archive_case import ArchiveTest, RoundTrip


class InBucket(RoundTrip):
    def open_store(self):
        self.server = self.enterContext(self.server_class(self.scratch / "server"))
        return self.server.settings

    def objects(self):
        return sorted(output_of(*self.server.rclone_command("lsf", "-R", "--files-only", ":s3:acme/sluice")).split())

    def remove_object(self, name):
        subprocess.run(self.server.rclone_command("deletefile", f":s3:acme/sluice/{name}"), check=True)


class QuickBrokerOnMinio(InBucket, ArchiveTest):
    server_class, needs = Minio, (minio, rclone)


class BrokerOnGarage(InBucket, ArchiveTest):
    server_class, needs = Garage, (garage, rclone)
