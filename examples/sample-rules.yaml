# The order rules that `railkv start` uses. The limits are high, so that unpaid or cancelled orders do not block your experiments.
# All other rules have the defaults shown in order-rules.yaml.
unpaidOrders: 1000
droppedADay: 1000
reducedFares: { child: 50%, student: 75% }
