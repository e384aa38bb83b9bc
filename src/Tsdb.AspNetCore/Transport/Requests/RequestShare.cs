namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>What one tenant holds of the <see cref="RequestBudget"/>. A feature of its requests while tenants are in use. Safe for concurrent use.</summary>
internal sealed class RequestShare
{
    private long _heldBytes;

    /// <summary>Adds bytes, which may be negative, and returns the new sum.</summary>
    public long Add(long bytes) => Interlocked.Add(ref _heldBytes, bytes);
}
