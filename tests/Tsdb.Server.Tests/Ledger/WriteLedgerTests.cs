using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Ledger;

/// <summary>Each sample is stored as sent, or reported. Nothing else is stored, except start zeros before the first sample of a series.</summary>
public sealed class WriteLedgerTests
{
    private const int SequencesPerServer = 20; // they share its restarts, which take most of the time
    private const int Restarts = 3;
    private const int RequestsPerRun = 6;

    private static IEnumerable<int> FirstSeeds =>
        Enumerable.Range(0, TestSize.Of(quick: 20, full: 1000) / SequencesPerServer).Select(index => index * SequencesPerServer);

    [TestCaseSource(nameof(FirstSeeds))]
    public async Task Write_AnyProtocolWithFaultsAndRestarts_StoresWhatWasAcknowledged(int firstSeed)
    {
        using var directory = new TemporaryDirectory();
        var files = new InMemoryFileSystem();
        LedgerSequence[] sequences = [.. Enumerable.Range(firstSeed, SequencesPerServer).Select(seed => new LedgerSequence(seed))];
        for (int run = 0; run <= Restarts; run++)
        {
            await using RunningServer server = await RunningServer.StartOnAsync(
                files,
                ("DataDirectory", directory["data"]),
                ("Otlp:Listen", "127.0.0.1:0"),
                ("Otlp:KeepStartTimes", "true"),
                ("Write:UdpListen", "127.0.0.1:0"),
                ("Write:AddDatabaseLabel", "false"),
                ("Write:MaxLineBytes", "1KiB"));
            await Parallel.ForEachAsync(
                sequences,
                new ParallelOptions { MaxDegreeOfParallelism = 4 },
                async (sequence, _) => await sequence.RunAsync(server, run < Restarts ? RequestsPerRun : 0));
            int ending = (firstSeed + run) % 3;
            if (ending == 0)
            {
                Assert.That((await server.PostFormAsync("/api/v1/admin/tsdb/compact")).Status, Is.LessThan(300));
            }

            files = ending == 1 ? files : files.Crash(); // a clean stop, or a power failure
        }
    }
}
