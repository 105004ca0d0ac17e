"""The pages of transactions."""
from browser import PageTest, pictures

NAME = "<b>flink</b>-0"


class Transactions(PageTest):
    def test_a_group_leads_to_its_transaction_and_an_operator_aborts_that(self):
        self.topic("orders")
        self.set_position("billing", "orders", 0)
        self.open_transaction(NAME, "orders")
        self.open("group?id=billing", f"waits for the transaction '{NAME}'")
        self.page.click("Show the transaction")
        self.page.sees("in 1 partition", "orders")
        self.page.driver.save_screenshot(str(pictures() / "transaction.png"))
        self.open("transactions", NAME, "15 min")
        self.page.driver.save_screenshot(str(pictures() / "transactions.png"))
        self.page.click("Abort")
        self.page.sees("Flink counts an open transaction as written")
        self.page.fill("Type the name", NAME)
        self.page.click("Abort", "dialog button")
        self.page.sees("There is no open transaction")
