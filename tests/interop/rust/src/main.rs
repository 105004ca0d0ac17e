//! A member of a group: `interop ADDRESS GROUP TOPIC`. It prints the partition and the offset of each record once it has
//! processed it, and leaves at SIGTERM.
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::{ClientConfig, Message};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

static OVER: AtomicBool = AtomicBool::new(false);

extern "C" fn over(_: i32) {
    OVER.store(true, Ordering::Relaxed);
}

extern "C" {
    fn signal(signal: i32, handler: extern "C" fn(i32)) -> usize;
}

fn main() {
    const SIGTERM: i32 = 15;
    unsafe { signal(SIGTERM, over) };
    let arguments: Vec<String> = std::env::args().collect();
    let consumer: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", &arguments[1])
        .set("group.id", &arguments[2])
        .set("auto.offset.reset", "earliest")
        .set("enable.auto.offset.store", "false")
        .set("auto.commit.interval.ms", "100")
        .set("session.timeout.ms", "6000")
        .set("heartbeat.interval.ms", "500")
        .set("max.partition.fetch.bytes", std::env::var("FETCH_BYTES").unwrap_or("1048576".into()))
        .create()
        .expect("valid settings");
    consumer.subscribe(&[&arguments[3]]).expect("a valid topic");
    while !OVER.load(Ordering::Relaxed) {
        match consumer.poll(Duration::from_millis(200)) {
            Some(Ok(message)) => {
                println!("{} {}", message.partition(), message.offset());
                if let Err(error) = consumer.store_offset_from_message(&message) {
                    eprintln!("{error}");
                }
            }
            Some(Err(error)) => eprintln!("{error}"),
            None => {}
        }
    }
}
