using System.Buffers;
using System.Runtime.Intrinsics;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Time;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// The JSON prefix of a point, <c>,[1700000000,"</c>, for each query step, formatted once for all series. Uses pooled memory. Safe for concurrent use until
/// disposed.
/// </summary>
internal sealed class StepTimes : IDisposable
{
    /// <summary>The number of bytes that writing a prefix overwrites; the prefix itself is shorter.</summary>
    public const int PrefixBytes = 32;

    private const int LengthOffset = PrefixBytes - 1; // ",[", the longest timestamp, and ",\"" take 28

    private readonly byte[] _prefixes;

    public StepTimes(QueryResult result)
    {
        _prefixes = ArrayPool<byte>.Shared.Rent(result.StepCount * PrefixBytes);
        for (int step = 0; step < result.StepCount; step++)
        {
            Span<byte> prefix = _prefixes.AsSpan(step * PrefixBytes, PrefixBytes);
            prefix[LengthOffset] = (byte)Format(result.StepTimeMs(step), prefix);
        }
    }

    /// <summary>Writes the prefix of a point. Bytes after it may be overwritten.</summary>
    /// <returns>The length of the prefix.</returns>
    public int WritePrefix(in ResultPoint point, Span<byte> destination) => point.Step < 0
        ? Format(Timestamps.ToMilliseconds(point.TimestampNs), destination) // raw samples are not aligned to steps
        : WritePrefix(point.Step, destination);

    /// <summary>Like the other overload, for the point of a step.</summary>
    public int WritePrefix(int step, Span<byte> destination)
    {
        ReadOnlySpan<byte> prefix = _prefixes.AsSpan(step * PrefixBytes, PrefixBytes);
        Vector256.Create(prefix).CopyTo(destination);
        return prefix[LengthOffset];
    }

    /// <inheritdoc/>
    public void Dispose() => ArrayPool<byte>.Shared.Return(_prefixes);

    private static int Format(long milliseconds, Span<byte> destination)
    {
        ",["u8.CopyTo(destination);
        int length = 2 + JsonText.FormatTimestamp(milliseconds, destination[2..]);
        ",\""u8.CopyTo(destination[length..]);
        return length + 2;
    }
}
