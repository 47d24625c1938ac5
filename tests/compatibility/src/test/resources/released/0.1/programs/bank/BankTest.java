package bank;

// block test-under-every-fault-1
