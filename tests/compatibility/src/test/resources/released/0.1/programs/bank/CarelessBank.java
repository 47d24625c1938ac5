package bank;

import io.consenso.*;

// block test-under-every-fault-2
