# Everything that the shop needs from its broker. docs/start/tour.md explains the shop.
owner: shop

topics:
  shop.orders: {partitions: 3, retention.ms: 30d}
  shop.invoices: {retention.ms: 30d}
  shop.ledger: {retention.ms: 365d}
  shop.refused: {retention.ms: 30d}

queues:
  mailer: {topics: [shop.invoices], attempts: 3, backoff: [1s]}

settings:
  billing: {price.apples: 240, price.pears: 310}  # cents
  mailer: {send.seconds: 0.2}

routes:
  orders: {path: /orders, service: orders, method: POST, max-body: 4KiB, public: true}
  price: {path: /price, request: billing.price, public: true, limit: 100/s}
  ledger: {path: /ledger, stream: shop.ledger, public: true}

# Each program has a user with only the rights that it needs.
users:
  orders:
    serve: [orders]
    produce: [shop.orders, otlp_logs.orders]
  billing:
    serve: [billing]
    consume: [shop.orders]
    transactions: ['billing.>']
    produce: [shop.invoices, shop.ledger, shop.refused, otlp_logs.billing]
  mailer:
    serve: [mailer]
    consume: [shop.invoices]
    produce: [otlp_logs.mailer]
  sales:
    serve: [sales]
    consume: [shop.invoices]
    produce: [otlp_logs.sales]
  # The gateway also needs the rights that its NATS clients use, and `monitor` to know all topics.
  front:
    gateway: [sluice-gateway]
    call: [orders, billing.price]
    serve: [sales.total]
    consume: [shop.ledger, shop.invoices]
    produce: ['otlp_>']
    monitor: true
