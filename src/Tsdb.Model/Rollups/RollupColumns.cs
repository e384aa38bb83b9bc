namespace Tsdb.Model.Rollups;

/// <summary>A set of <see cref="RollupColumn"/>s. Immutable.</summary>
internal readonly record struct RollupColumns
{
    /// <summary>The number of columns.</summary>
    public const int Count = 13;

    private readonly int _bits;

    private RollupColumns(int bits) => _bits = bits;

    /// <summary>Creates a set.</summary>
    public RollupColumns(params ReadOnlySpan<RollupColumn> columns)
    {
        foreach (RollupColumn column in columns)
        {
            _bits |= 1 << (int)column;
        }
    }

    /// <summary>Returns the set with a column added.</summary>
    public RollupColumns With(RollupColumn column) => new(_bits | (1 << (int)column));

    /// <summary>Returns true if the set contains a column.</summary>
    public bool Has(RollupColumn column) => (_bits & (1 << (int)column)) != 0;
}
