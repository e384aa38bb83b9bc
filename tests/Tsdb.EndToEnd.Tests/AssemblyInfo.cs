// Most of these tests wait for their servers, so more fixtures run concurrently than there are cores. The tests of one fixture run one after another.
[assembly: Parallelizable(ParallelScope.Fixtures)]
[assembly: LevelOfParallelism(4)]
