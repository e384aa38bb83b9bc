using Tsdb.Testing.Samples;

namespace Tsdb.Tool.Tests.Operating;

/// <summary>No operator action loses a tiered or backed-up sample that its own server did not delete or expire.</summary>
public sealed class OperatorModelTests
{
    private const int Steps = 16;

    [TestCase(16199276, TestName = "Actions_RevertedDirectoryLosesItsTierFile_RecognizesItsBucket")]
    [TestCaseSource(nameof(Seeds))]
    public async Task Actions_InAnyOrder_LeaveEverySampleReadableOrRecoverable(int seed)
    {
        await using var model = new OperatorModel(seed);
        try
        {
            await model.RunSequenceAsync(Steps);
        }
        finally
        {
            TestContext.Out.WriteLine($"Seed {seed}: {string.Join(", ", model.Log)}\nSeries checked, recovered and restored: {model.Counts}");
        }
    }

    private static IEnumerable<int> Seeds() => Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 8, full: 1000, "TSDB_OPERATOR_SEQUENCES"));
}
