/**
 * `Main ADDRESS [NAME]` runs the checks (whose name contains NAME); `Main ADDRESS stream TOPIC COUNT` writes;
 * `Main ADDRESS member PROTOCOL GROUP TOPIC` reads; `Main ADDRESS writer TOPIC ID` writes transactions.
 */
public final class Main {
  /** The client's major version. */
  static int kafka() {
    return Integer.parseInt(java.util.ResourceBundle.getBundle("kafka.kafka-version").getString("version").split("\\.")[0]);
  }

  public static void main(String[] arguments) throws Exception {
    Clients clients = new Clients(arguments[0]);
    if (arguments.length > 3 && arguments[1].equals("stream")) {
      System.exit(Stream.run(clients, arguments[2], Integer.parseInt(arguments[3])));
    }
    if (arguments.length > 4 && arguments[1].equals("member")) {
      Member.run(clients, arguments[2], arguments[3], arguments[4]);
    }
    if (arguments.length > 3 && arguments[1].equals("writer")) {
      Transactions.write(clients, arguments[2], arguments[3], new java.util.Scanner(System.in));
      return;
    }
    Checks checks = new Checks(arguments.length > 1 ? arguments[1] : null);
    new DataChecks(clients).run(checks);
    new AdminChecks(clients).run(checks);
    new GroupChecks(clients).run(checks);
    checks.run("transactions", () -> Transactions.abortAndCommit(clients));
    System.exit(checks.status());
  }
}
