"""Running programs follow a broker that is restored from a backup."""
import shutil

from meshes import MeshTest


class Restore(MeshTest):
    def test_running_programs_take_the_new_domain(self):
        for user in ("ledger --serve ledger", "shop --call ledger"):
            self.user(user)
        files = {name: self.scratch / f"{name}.line" for name in ("ledger", "shop")}
        for name, file in files.items():
            file.write_text(self.lines[name])
            self.lines[name] = f"file:{file}"
        ledger, shop = self.program("ledger", "https").await_up(), self.agent("shop", "files").await_ready()
        old_issuer, old_callers = shop.certificate().issuer, (ledger.folder / "callers").read_text().split()
        self.local(f"backup {self.scratch}/backup --all")
        self.node.terminate()
        shutil.rmtree(self.node.data)
        self.node.start()
        self.local(f"restore {self.scratch}/backup")
        self.user("new --call ledger")
        for file in files.values():  # the broker's own CA is new, too
            file.with_suffix(".new").write_text(file.read_text().partition("?")[0] + "?" + self.lines["new"].partition("?")[2])
            file.with_suffix(".new").rename(file)
        shop.until(lambda: shop.certificate().issuer != old_issuer, "has a certificate of the new CA")
        ledger.await_up().until(lambda: shop.curl("ledger", ledger.port).startswith("ok"), "admits its caller")
        self.assertFalse(set(old_callers) & set((ledger.folder / "callers").read_text().split()))
