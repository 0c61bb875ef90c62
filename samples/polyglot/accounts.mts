// Keeps each customer's account as a durable entity, and publishes a receipt with every charge.
import { connect } from "kringle";

const ring = connect(process.argv[2]);
await ring.entities<number, number, void>("account").host((charge) => {
  charge.state = (charge.state ?? 0) + charge.value;
  charge.publish("receipts", { customer: charge.key, spentCents: charge.state });
  console.log(`TypeScript: charging ${charge.value} cents to ${charge.key}`);
});
await ring.run();
