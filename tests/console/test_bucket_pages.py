"""The pages of buckets and images. Their pictures go to build/console."""
from registries import RegistryTest, digest_of
from test_looks import LooksTest

HOSTILE = "<img src=x onerror=alert(1)>" + "w" * 200


class BucketPages(LooksTest, RegistryTest):
    def test_a_full_bucket_leads_to_its_objects_whose_names_stay_text(self):
        self.open("buckets", "sluice object put")
        self.local("bucket create scans --max-size 8MiB --ttl 7d")
        self.local("object put models/ranker.onnx - --create", given=bytes(100_000))
        self.ok("object", "put", "scans/" + HOSTILE, "-")
        self.local("object put scans/2026/17.pdf -", given=bytes(7_700_000))
        self.open("", "Bucket scans uses")
        self.page.click("Show buckets")
        self.page.sees("nearly full", "91 %", "models")
        self.check("full-buckets")
        self.page.click("scans")
        self.page.sees(HOSTILE, "2026/17.pdf " + digest_of(bytes(7_700_000))[7:19])
        self.check("full-bucket")
        self.page.fill("Filter", "PDF")
        self.page.sees("17.pdf", without=["<img"])
        self.open("bucket?name=none", "There is no bucket 'none'")

    def test_images_show_their_instances_and_need_a_right(self):
        self.open("images", "sluice-gateway --registry")
        registry = self.registry()
        for repository, tag in ("shop/orders", "1.4.2"), ("shop/orders", "1.5.0"), ("shop/billing", "2.0.1"):
            registry.push(repository, tag, tag.encode() * 50_000)
        for port in 1, 2:
            self.local(f"service register orders --address 127.0.0.1:{port} --version 1.4.2")
        self.page.sees("shop/orders 1.4.2 2 instances", "shop/orders 1.5.0 -", "shop/billing")
        self.check("full-images")
        self.page.click("shop/orders")
        self.page.sees("sluice image list shop/orders", "1.5.0", without=["billing"])
        self.page.click("2 instances")
        self.page.sees("Service orders")
        self.guard()
        self.page.log_in(self.add_user("ci", "--push", "shop/>", "--monitor"))
        self.open("images", "Denied", "--consume objects.oci.index")
        self.open("access?who=ci", "write repository shop/>")
