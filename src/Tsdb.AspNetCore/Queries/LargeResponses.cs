using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Queries;

/// <summary>Limits the memory of responses that may have to wait for their clients, so that some remains for small queries. Safe for concurrent use.</summary>
/// <remarks>A stalled client cannot be told from a slow one in time, so a new response is rejected before its first byte, and none is cut off for it.</remarks>
internal sealed class LargeResponses(QueryMemory memory)
{
    private const long BufferBytes = 1 << 20; // of the writer, the compressor and the connection, which no query is charged for

    private const long ModestBytes = 2 * BufferBytes; // as of a dashboard's panel

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<RunningQuery, long> _buffers = []; // guarded by _gate

    /// <summary>Admits a response whose first part has a size. The only one is always admitted: its query has already met the limits.</summary>
    /// <exception cref="UnavailableException">Other responses hold too much memory.</exception>
    public void Add(RunningQuery query, long firstBytes)
    {
        long bufferBytes = BufferBytes + (2 * firstBytes); // the connection has a copy
        Tenant? tenant = query.Description.Tenant;
        long bytes = query.HeldBytes + bufferBytes;
        lock (_gate)
        {
            (long all, long own, int ownCount) = (0, 0, 0);
            foreach ((RunningQuery other, long buffers) in _buffers)
            {
                long held = other.HeldBytes + buffers;
                all += held;
                (own, ownCount) = other.Description.Tenant == tenant ? (own + held, ownCount + 1) : (own, ownCount);
            }

            if (ownCount > 0 && tenant?.QueryMemory is { } budget && own + bytes > ShareOf(budget))
            {
                throw Full(ownCount, own, budget.Setting);
            }

            bool isUnfair = ownCount > 0 && tenant is { IsDefault: false } && !FairShare.Allows(own + bytes, all + bytes, ShareOf(memory));
            if (isUnfair || (_buffers.Count > 0 && all + bytes > ShareOf(memory)))
            {
                throw Full(_buffers.Count, all, QuerySettings.MaxTotalBytes.Key);
            }

            _buffers[query] = bufferBytes;
            query.HasLargeResponse = true;
        }

        // At least half of a modest response is buffers, so these still leave query memory.
        long ShareOf(QueryMemory budget) => budget.MaxBytes - (bytes <= ModestBytes ? 0 : budget.MaxBytes / 4);
    }

    /// <summary>Forgets a query that has ended.</summary>
    public void Remove(RunningQuery query)
    {
        query.Responses = null;
        if (query.HasLargeResponse)
        {
            lock (_gate)
            {
                _buffers.Remove(query);
            }
        }
    }

    private static UnavailableException Full(int count, long bytes, string setting) => new(
        $"Too many large responses: {count} are being sent to their clients and hold {bytes} bytes of memory; with this one, they would exceed their " +
        $"share (setting {setting}).",
        RetryAfter);
}
