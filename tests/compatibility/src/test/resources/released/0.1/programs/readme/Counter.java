package readme;

// block README-1
