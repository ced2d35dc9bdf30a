"""A typical RabbitMQ consumer that keeps a copy of the users in its own database and replies to each message.

Arguments: RabbitMQ's address, the file of the SQLite database.
"""

import sqlite3
import sys

import pika

address, file = sys.argv[1:]
database = sqlite3.connect(file)
database.execute("CREATE TABLE IF NOT EXISTS users (message_id TEXT PRIMARY KEY, name TEXT NOT NULL)")

channel = pika.BlockingConnection(pika.URLParameters(address)).channel()
channel.queue_declare("data_sync_queue", durable=True)
channel.queue_declare("sync_replies", durable=True)
channel.basic_qos(prefetch_count=1)
channel.confirm_delivery()


def on_message(channel, method, properties, body):
    with database:  # Idempotent: a redelivered message has the same id and changes nothing.
        database.execute("INSERT OR IGNORE INTO users VALUES (?, ?)", (properties.message_id, body.decode()))
    answer = pika.BasicProperties(message_id="answer to " + properties.message_id, delivery_mode=2)
    channel.basic_publish("", "sync_replies", body, answer)
    channel.basic_ack(method.delivery_tag)


channel.basic_consume("data_sync_queue", on_message)
channel.start_consuming()
