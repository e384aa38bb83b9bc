using Tsdb.Cluster;
using Tsdb.Embedded;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>A role that the test controls, in place of Raft and replication.</summary>
/// <param name="hasSamples">False for a gateway.</param>
internal sealed class ScriptedRole(bool hasSamples) : IClusterRole
{
    private int _lookups;

    /// <summary>Returns the primary, null for this node, or throws.</summary>
    public Func<Uri?> FindPrimary { get; set; } = () => null;

    /// <summary>The number of primary lookups for requests.</summary>
    public int Lookups => Volatile.Read(ref _lookups);

    public Task WhenRestartNeeded { get; } = new TaskCompletionSource().Task;

    public Uri? Primary
    {
        get
        {
            Interlocked.Increment(ref _lookups);
            return FindPrimary();
        }
    }

    // Background loops poll this at any time, so it is not counted.
    public bool IsHomePrimary
    {
        get
        {
            try
            {
                return FindPrimary() is null;
            }
            catch (UnavailableException)
            {
                return false;
            }
        }
    }

    public string? NotReadyReason { get; set; }

    public string? StaleReason { get; set; }

    /// <summary>For <see cref="FindPrimary"/> while a failover is in progress.</summary>
    public static Uri? NoPrimary() => throw new UnavailableException("There is no primary.", TimeSpan.FromSeconds(1)) { IsFailover = true };

    public Task<bool> PrepareAsync(CancellationToken cancellationToken) => Task.FromResult(hasSamples);

    public void Start(TimeSeriesDatabase database)
    {
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
