package guides;

// block timers-and-change-feeds-1
