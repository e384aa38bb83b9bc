namespace Tsdb.Server.Mqtt;

/// <summary>What the connections of one process know of the <see cref="SessionGuard"/>. It is not stored, because a snapshot would outlive its truth.</summary>
internal sealed class GuardHistory
{
    /// <summary>True if the guard hides nothing: this process has found none, or has distrusted the markers for it.</summary>
    public bool IsExplained { get; set; }

    /// <summary>True if the next connection creates none, because the broker may have refused the last one for it.</summary>
    public bool IsOmitted { get; set; }
}
