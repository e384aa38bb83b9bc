using System.Collections.Concurrent;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Records which servers acknowledged writes in each epoch. Safe for concurrent use.</summary>
internal sealed class EpochLedger
{
    private readonly ConcurrentDictionary<(uint Epoch, string Server), bool> _primaries = [];

    /// <summary>The epochs in which more than one server acknowledged writes.</summary>
    public IEnumerable<string> SplitBrainEpochs => _primaries.Keys.GroupBy(primary => primary.Epoch, primary => primary.Server)
        .Where(epoch => epoch.Count() > 1).Select(epoch => $"epoch {epoch.Key}: {string.Join(" and ", epoch)}");

    /// <summary>Records that a server acknowledged a write.</summary>
    /// <param name="epoch">The epoch; 0 if it changed during the write.</param>
    /// <param name="server">The server's address.</param>
    public void Record(uint epoch, string server)
    {
        if (epoch > 0)
        {
            _primaries.TryAdd((epoch, server), true);
        }
    }
}
