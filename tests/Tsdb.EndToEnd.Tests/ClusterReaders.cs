using System.Collections.Concurrent;
using System.Globalization;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Queries every server of a cluster continuously, during faults too: a response without a warning must have every acknowledged sample.</summary>
internal sealed class ClusterReaders(ClusterHarness cluster, ClusterLedger ledger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentQueue<string> _violations = [];
    private int _checks;

    /// <summary>The responses that were incomplete without a warning.</summary>
    public IReadOnlyCollection<string> Violations => _violations;

    /// <summary>How often a server's responses were compared with the ledger.</summary>
    public int Checks => Volatile.Read(ref _checks);

    /// <summary>Queries the currently running servers, also after they restart, until canceled.</summary>
    public Task RunAsync(CancellationToken stop) => Task.WhenAll(cluster.Servers.Keys.Select(number => ReadAsync(number, stop)));

    private async Task ReadAsync(int number, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                if (cluster.Servers.TryGetValue(number, out ServerProcess? server))
                {
                    await CheckAsync(number, server);
                }
            }
            catch (Exception error) when (error is HttpRequestException or ObjectDisposedException or OperationCanceledException)
            {
                // The server was killed or returned an error. A client cannot mistake either for a complete response.
            }

            await Task.Delay(Interval, CancellationToken.None);
        }
    }

    private async Task CheckAsync(int number, ServerProcess server)
    {
        string loss = await ledger.FindSilentLossAsync(server);
        Interlocked.Increment(ref _checks);
        if (loss.Length > 0)
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            string readiness = await cluster.IsReadyAsync(number) ? "ready" : "not ready";
            _violations.Enqueue(string.Create(CultureInfo.InvariantCulture, $"{now:HH:mm:ss.fff} server {number} ({readiness} afterwards): {loss}"));
        }
    }
}
