"""Six real nodes in three zones. A cluster takes long to form, so each test is a story of several steps."""
import clients
from broker import next_release, wait_until
from nodes import NOT_SERVED, NOT_WHOLE, Load
from spread import BALANCE_LIMIT_S, SpreadTest, groups_on_disk, has_three_replicas, no_new_replicas, places

ZONES, PARTITIONS, GROUPS, REMOVED = "abcabc", 8, 9, 3


class SixNodes(SpreadTest):
    def write(self):
        """From now on a producer writes to each group that exists."""
        self.topic("t", "--partitions", str(PARTITIONS))
        self.load = Load(self, self.node, "t", PARTITIONS, **{"linger.ms": 100})
        self.load.continues()

    def shows(self, words, *texts, status=0):
        """Waits until a command ends with `status`, and has all texts."""
        seen = []

        def agrees():
            done = self.run_cli(*words.split(), "--broker", str(self.living()[0].data))
            seen[:] = done.status, " ".join((done.out.decode() + done.err).split())
            return done.status == status and all(text in seen[1] for text in texts)
        try:
            wait_until(agrees, f"`sluice {words}` ends with {status}, and says {texts}", BALANCE_LIMIT_S)
        except AssertionError as error:
            self.fail(f"{error}; the last result was {seen}")

    def bring_back(self, *nodes):
        for node in nodes:
            node.launch()
        for node in nodes:
            node.await_ready()
        self.await_whole(*self.living())

    def each_zone_has_each_group_once(self):
        for zone in set(ZONES):
            held = [group for node in self.living() if node.settings["cluster.zone"] == zone for group in groups_on_disk(node) - {0}]
            self.assertEqual(sorted(held), list(range(1, GROUPS)), f"zone {zone}")

    def is_even(self):
        wait_until(lambda: self.await_balanced() and [len(groups_on_disk(node)) for node in self.nodes] == [5] * 6,
                   "each node has the controller's group and four others", BALANCE_LIMIT_S)
        self.each_zone_has_each_group_once()
        wait_until(lambda: all(node["leads"] for node in self.status(self.node)["nodes"]), "each node leads", BALANCE_LIMIT_S)
        self.load.continues()


class Operators(SixNodes):
    """The balancer has its default settings."""

    BALANCER = {}

    def test_a_cluster_grows_is_upgraded_and_shrinks(self):
        self.add(ZONES[0])
        self.write()
        self.spread(ZONES[1:3], pause=False)
        self.a_pause_holds_the_moves_of_a_newcomer()
        self.newcomers_take_their_share()
        self.a_rolling_upgrade_moves_nothing()
        self.a_missing_replica_refuses_the_start()
        self.a_removal_moves_the_replicas_despite_a_pause()
        self.the_last_node_of_a_zone_stays()
        self.load.check(self.node)

    def a_pause_holds_the_moves_of_a_newcomer(self):
        self.insist(self.node, "cluster", "balance", "--pause")
        fourth = self.add(ZONES[3])
        for move in wait_until(lambda: [move for move in self.moves(fourth)["moves"] if move["group"] != 0], "moves are planned"):
            self.assertEqual((move["from"], move["to"]), (1, 4))
            self.assertIn("paused", move["blocked_by"])
        self.shows("cluster moves", "--resume")
        self.await_whole(fourth)
        self.assertEqual(groups_on_disk(fourth), {0})
        self.insist(fourth, "cluster", "balance", "--resume")

    def newcomers_take_their_share(self):
        """The groups that have just moved to the fourth node must move again for the others."""
        self.await_balanced()
        for zone in ZONES[4:]:
            self.add(zone)
        self.is_even()
        self.assertEqual([len(self.lacked_by(node, "t")) for node in self.nodes], [PARTITIONS // 2] * 6)
        rows = [f"{nth} {self.peer_address(nth)} {zone} up 5/5" for nth, zone in enumerate(ZONES, 1)]
        self.shows("cluster status", "NODE ADDRESS ZONE STATE IN SYNC LEADS DISK LOAD", *rows, "Any one node may die. Any one zone may die.")

    def a_rolling_upgrade_moves_nothing(self):
        with no_new_replicas(self.nodes):
            for node in self.nodes:
                node.program = next_release()
                self.await_whole(node.restart())
            self.insist(self.node, "cluster", "upgrade", "--finish")
            self.load.continues()
            self.assertEqual(self.moves(self.node)["moves"], [])

    def a_missing_replica_refuses_the_start(self):
        node = self.nodes[-1]
        node.terminate()
        for group in (min(groups_on_disk(node) - {0}), max(groups_on_disk(node))):  # one has moved here, and one is new
            directory = node.data / f"group-{group}"
            aside = directory.rename(node.directory / "aside")
            node.launch()
            self.assertEqual(node.end_status(BALANCE_LIMIT_S), 1)
            self.assertIn(f"{directory.name} is missing", node.log())
            aside.rename(directory)
        self.bring_back(node)

    def a_removal_moves_the_replicas_despite_a_pause(self):
        self.insist(self.node, "cluster", "balance", "--pause")
        self.insist(self.node, "node", "remove", "2", "--yes")
        self.assertEqual(self.nodes[1].end_status(BALANCE_LIMIT_S), REMOVED)
        self.assertEqual([node["id"] for node in self.await_whole(self.node)["nodes"]], [1, 3, 4, 5, 6])
        self.each_zone_has_each_group_once()

    def the_last_node_of_a_zone_stays(self):
        self.shows("node remove 5 --yes", "node 5 is the last one in zone b", "Let another node join", status=1)
        self.assertIn(5, [node["id"] for node in self.await_whole(self.node)["nodes"]])


class Deaths(SixNodes):
    SETTINGS = {"cluster.replace_after_ms": "5000"}

    def test_two_nodes_die_at_once_and_one_after_the_other(self):
        self.spread(ZONES[:5], pause=False)
        self.five_nodes_share_replicas_and_leaders()
        self.spread(ZONES[5:], pause=False)
        self.write()
        self.a_lost_zone_stops_nothing_and_is_not_replaced()
        self.two_at_once_stop_only_the_groups_that_had_both()
        self.one_after_the_other_stops_nothing()
        self.load.check(self.node)

    def five_nodes_share_replicas_and_leaders(self):
        """Only node 3 has everything, because it is alone in its zone."""
        everything = groups_on_disk(self.nodes[2])
        self.assertEqual([groups_on_disk(node) < everything for node in self.nodes], [True, True, False, True, True])
        wait_until(lambda: all(node["leads"] for node in self.status(self.node)["nodes"]), "each node leads")

    def a_lost_zone_stops_nothing_and_is_not_replaced(self):
        zone = self.nodes[0], self.nodes[3]
        for node in zone:
            node.kill()
        with no_new_replicas(self.nodes):
            self.load.continues()
            self.shows("cluster status", "Node 1 is down", "Node 4 is down", status=NOT_WHOLE)
            self.shows("cluster moves", "Node 1 is not replaced", "a third of the nodes or more are down")
        self.bring_back(*zone)
        self.is_even()

    def two_at_once_stop_only_the_groups_that_had_both(self):
        holders = [set(self.holders("t", partition)) for partition in range(PARTITIONS)]
        pair = set(self.holders("t")[:2])
        served = {partition for partition in range(PARTITIONS) if not pair < holders[partition]}
        self.assertGreaterEqual(len(served), PARTITIONS // 2)
        for node in pair:
            node.kill()
        for node in self.living():
            wait_until(lambda node=node: {partition for partition, place in places(node, "t").items() if place.leader > 0} == served,
                       "exactly the other partitions have leaders")
        self.shows("cluster status", f"{PARTITIONS - len(served)} of {GROUPS} groups", status=NOT_SERVED)
        survivor = self.living()[0]
        self.insist(survivor, "config", "set", "controller=alive")  # its group has five voters
        self.insist(survivor, "topic", "create", "new", "--partitions", "1", "--if-missing")
        clients.produce(survivor, "new", ["one"], enable_idempotence=True)
        self.assertEqual(self.through(survivor, "consume", "new").lines(), ["one"])
        self.bring_back(*pair)
        self.is_even()

    def one_after_the_other_stops_nothing(self):
        pair = self.holders("t")[:2]
        for node in pair:
            node.kill()
            self.load.continues()
            wait_until(lambda: has_three_replicas(self.living()) and not self.moves(self.living()[0])["moves"],
                       "other nodes have its replicas", BALANCE_LIMIT_S)
            self.each_zone_has_each_group_once()
        shown = {node["id"]: node["state"] for node in self.status(self.living()[0])["nodes"]}
        self.assertEqual([shown[self.id_of(node)] for node in pair], ["down", "down"])
        self.bring_back(*pair)
        self.is_even()
