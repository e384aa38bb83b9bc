using System.Diagnostics.CodeAnalysis;

namespace Tsdb.Model.Placement;

/// <summary>Decides whether a string, an exact copy or a field with the label <c>__field__</c> is in the virtual shard of its row. Immutable.</summary>
/// <remarks>
/// Such a series has two hashes: that of its own labels, and that of its row's tags. Up to release 0.7.0, its own decided. A cluster changes to the row's
/// in steps, one for each pair of shard groups (docs/decisions/0162). Authoritative: docs/formats/cluster.md#row-placement.
/// </remarks>
internal sealed class RowPlacement : IEquatable<RowPlacement>
{
    private const byte AllGathered = 1;
    private const byte SomeGathered = 2;
    private const int StepBytes = 2 * ShardSet.BitmapBytes;

    private readonly byte[] _bytes;
    private readonly (ShardSet Own, ShardSet Rows)[] _steps;

    private RowPlacement(byte[] bytes, (ShardSet Own, ShardSet Rows)[] steps) => (_bytes, _steps) = (bytes, steps);

    /// <summary>Each series is in its own virtual shard.</summary>
    public static RowPlacement BySeries { get; } = new([], []);

    /// <summary>Each series is in the virtual shard of its row.</summary>
    public static RowPlacement ByRow { get; } = new([AllGathered], []);

    public bool IsBySeries => _bytes.Length == 0;

    public bool IsByRow => _bytes is [AllGathered];

    /// <summary>The storage and wire format.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Reads <see cref="Bytes"/>.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out RowPlacement? placement)
    {
        placement = bytes switch
        {
            [] => BySeries,
            [AllGathered] => ByRow,
            [SomeGathered, .. var steps] when steps.Length % StepBytes == 0 => new(bytes.ToArray(), [.. steps.ToArray().Chunk(StepBytes).Select(ReadStep)]),
            _ => null,
        };
        return placement is not null;
    }

    /// <summary>Returns the virtual shard of a series, given its own and that of its row.</summary>
    public VirtualShard Choose(VirtualShard own, VirtualShard row)
    {
        foreach ((ShardSet Own, ShardSet Rows) step in _steps)
        {
            if (step.Own.Contains(own) && step.Rows.Contains(row))
            {
                return row;
            }
        }

        return IsByRow ? row : own;
    }

    /// <summary>Returns true if <see cref="Gather"/> has been called for these virtual shards.</summary>
    public bool HasGathered(ShardSet own, ShardSet rows) =>
        IsByRow || Array.Exists(_steps, step => own.Except(step.Own).Count == 0 && rows.Except(step.Rows).Count == 0);

    /// <summary>Returns the placement in which the series of some virtual shards have also joined their rows in some others.</summary>
    public RowPlacement Gather(ShardSet own, ShardSet rows)
    {
        if (HasGathered(own, rows))
        {
            return this;
        }

        ShardSet earlier = Array.Find(_steps, step => step.Own.Equals(own)).Rows ?? ShardSet.Empty;
        (ShardSet Own, ShardSet Rows)[] steps = [.. _steps.Where(step => !step.Own.Equals(own)), (own, earlier.Union(rows))];
        return new RowPlacement([SomeGathered, .. steps.SelectMany(step => (byte[])[.. step.Own.Bitmap, .. step.Rows.Bitmap])], steps);
    }

    /// <inheritdoc/>
    public bool Equals(RowPlacement? other) => other is not null && Bytes.SequenceEqual(other.Bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RowPlacement);

    /// <inheritdoc/>
    public override int GetHashCode() => _bytes.Length;

    private static (ShardSet, ShardSet) ReadStep(byte[] step) =>
        (ShardSet.FromBitmap(step.AsSpan(0, ShardSet.BitmapBytes)), ShardSet.FromBitmap(step.AsSpan(ShardSet.BitmapBytes)));
}
