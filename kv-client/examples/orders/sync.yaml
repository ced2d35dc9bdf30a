# The jobs of 'kvctl sync run'. The example runs a copy of this file with the ports of its own databases.

databases:
  # These users have no passwords. Otherwise, add "password-file: /run/secrets/NAME".
  shop:
    # This server is on the loopback interface. Without the option, the driver requires verified TLS.
    url: jdbc:mariadb://127.0.0.1:3306/shop?sslMode=disable
    user: shop
  billing:
    url: jdbc:postgresql://127.0.0.1:5432/billing
    user: billing

# A second relay beside the order service's own. It sends the rows that the service leaves behind when it crashes.
outboxes:
  orders:
    database: shop

# From the shop's tables to keys in the store. password_hash is not listed, so it stays in the shop.
capture-sets:
  shop:
    database: shop
    columns:
      customers: [name, spent]

# From those keys to billing's copy of the tables.
follow-sets:
  billing-shop:
    database: billing
    source: shop

# From the queue to billing's invoices: one row for each message.
follows:
  billing-invoices:
    database: billing
    queue: orders
    table: invoices
