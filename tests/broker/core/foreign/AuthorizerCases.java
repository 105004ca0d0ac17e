// Makes authorizer.txt: random rules, and the answers of Apache Kafka's StandardAuthorizer to random questions.
// tests/broker/core/authorizer_test.cc compares Sluice's answers with them. The result is committed. To make it again:
//
//   mvn -q -f ../../../interop/java -Dkafka.artifact=kafka-metadata dependency:copy-dependencies -DoutputDirectory=$JARS
//   java -cp "$JARS/*" AuthorizerCases.java > authorizer.txt
//
// A line has rules, the word "|", and cases. All numbers are Kafka's, in hexadecimal.
//
//   rule   +|-  WHO  TYPE  OPERATION  =|>  NAME     allow or deny; WHO is a, b or *; literal or prefixed
//   case   WHO  TYPE  NAME  :  MASK                 the allowed operations, with an operation's number as its bit
//          WHO  TYPE  ?  :  MASK                    authorizeByResourceType(); only read and write are asked
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

public class AuthorizerCases {
  static final int LINES = 500, CASES_A_LINE = 20, LAST_OPERATION = 15;
  static final Random RANDOM = new Random(1);

  record Client(KafkaPrincipal principal) implements AuthorizableRequestContext {
    public String listenerName() { return "clients"; }
    public SecurityProtocol securityProtocol() { return SecurityProtocol.SASL_SSL; }
    public InetAddress clientAddress() { return InetAddress.getLoopbackAddress(); }
    public int requestType() { return 0; }
    public int requestVersion() { return 0; }
    public String clientId() { return ""; }
    public int correlationId() { return 0; }
  }

  @SafeVarargs
  static <T> T oneOf(T... choices) {
    return choices[RANDOM.nextInt(choices.length)];
  }

  /** Few letters, so that names are often equal, or prefixes of each other. */
  static String name(ResourceType type, int longest) {
    if (type == ResourceType.CLUSTER) return "kafka-cluster";
    if (RANDOM.nextInt(10) == 0) return "*";
    StringBuilder name = new StringBuilder();
    for (int left = 1 + RANDOM.nextInt(longest); left > 0; left--) name.append(oneOf("x", "y"));
    return name.toString();
  }

  static StandardAcl rule(ResourceType type) {
    int operation = oneOf(2, 3, 4, 4, 8, 3 + RANDOM.nextInt(LAST_OPERATION - 2), 6 + RANDOM.nextInt(6));
    boolean prefixed = type != ResourceType.CLUSTER && RANDOM.nextBoolean();
    return new StandardAcl(type, name(type, 3), prefixed ? PatternType.PREFIXED : PatternType.LITERAL,
        "User:" + oneOf("a", "a", "b", "*"), "*", AclOperation.fromCode((byte) operation),
        RANDOM.nextInt(3) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW);
  }

  static String answer(StandardAuthorizer authorizer, String user, ResourceType type, String name) {
    Client client = new Client(new KafkaPrincipal("User", user));
    boolean anyName = name.equals("?");
    int mask = 0;
    for (byte code = 3; code <= (anyName ? 4 : LAST_OPERATION); code++) {
      AclOperation operation = AclOperation.fromCode(code);
      Action action = new Action(operation, new ResourcePattern(type, name, PatternType.LITERAL), 1, false, false);
      AuthorizationResult result = anyName ? authorizer.authorizeByResourceType(client, operation, type)
                                           : authorizer.authorize(client, List.of(action)).get(0);
      if (result == AuthorizationResult.ALLOWED) mask |= 1 << code;
    }
    return String.format("%s%x%s:%x", user, type.code(), name, mask);
  }

  static String line() throws Exception {
    // Most rules and questions of a line concern one type.
    ResourceType main = oneOf(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP,
        ResourceType.TRANSACTIONAL_ID);
    ResourceType other = ResourceType.fromCode((byte) (2 + RANDOM.nextInt(6)));
    List<String> words = new ArrayList<>();
    Map<Uuid, StandardAcl> rules = new HashMap<>();
    for (int left = RANDOM.nextInt(20); left > 0; left--) {
      StandardAcl rule = rule(oneOf(main, main, main, other));
      if (rules.containsValue(rule)) continue;
      rules.put(new Uuid(1, left), rule);
      words.add(String.format("%s%s%x%x%s%s", rule.permissionType() == AclPermissionType.DENY ? "-" : "+",
          rule.principal().substring(5), rule.resourceType().code(), rule.operation().code(),
          rule.patternType() == PatternType.PREFIXED ? ">" : "=", rule.resourceName()));
    }
    words.add("|");
    try (Metrics metrics = new Metrics(); StandardAuthorizer authorizer = new StandardAuthorizer()) {
      authorizer.configure(Map.of());
      authorizer.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
      authorizer.loadSnapshot(rules);
      authorizer.completeInitialLoad();
      for (String user : List.of("a", "b", "c")) words.add(answer(authorizer, user, main, "?"));
      for (int left = CASES_A_LINE - 3; left > 0; left--) {
        ResourceType type = oneOf(main, main, main, main, other);
        words.add(answer(authorizer, oneOf("a", "a", "a", "b", "c"), type, name(type, 4)));
      }
    }
    return String.join(" ", words);
  }

  public static void main(String[] arguments) throws Exception {
    System.out.println("# Answers of Apache Kafka " + AppInfoParser.getVersion() + ", made by AuthorizerCases.java. Do not edit.");
    for (int line = 0; line < LINES; line++) System.out.println(line());
  }
}
