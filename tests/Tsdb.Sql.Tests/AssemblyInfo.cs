// Each test has its own database, so the fixtures can use all cores.
[assembly: Parallelizable(ParallelScope.Fixtures)]
