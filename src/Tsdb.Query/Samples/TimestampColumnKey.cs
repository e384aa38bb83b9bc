namespace Tsdb.Query.Samples;

/// <summary>Identifies a series' timestamps by their source columns, to recognize series that were scraped together.</summary>
internal sealed class TimestampColumnKey
{
    /// <summary>The key of timestamps that do not come from a stored column. Must not be modified.</summary>
    public static readonly TimestampColumnKey Unknown = new();

    private (ulong Id, int Count)[] _columns = new (ulong, int)[8];
    private int _count;
    private bool _isUnknown;

    /// <summary>True if the timestamps cannot be identified.</summary>
    public bool IsUnknown => _isUnknown || _count == 0;

    public void Clear() => Truncate(0);

    /// <summary>Removes the columns at and after an index. An unknown key stays unknown unless it is emptied.</summary>
    public void Truncate(int column)
    {
        _count = Math.Min(_count, column);
        _isUnknown &= column > 0;
    }

    /// <summary>Returns true if the column at an index is known to have this id and count.</summary>
    public bool Has(int column, ulong id, int count) => !IsUnknown && column < _count && _columns[column] == (id, count);

    /// <summary>Adds the next column. Id 0 makes the key unknown.</summary>
    public void Add(ulong id, int count)
    {
        _isUnknown |= id == 0;
        if (_isUnknown)
        {
            return;
        }

        if (_count == _columns.Length)
        {
            Array.Resize(ref _columns, _count * 2);
        }

        _columns[_count++] = (id, count);
    }

    /// <summary>Returns true if both keys are known to identify equal timestamps.</summary>
    public bool Matches(TimestampColumnKey other) =>
        !IsUnknown && !other.IsUnknown && _columns.AsSpan(0, _count).SequenceEqual(other._columns.AsSpan(0, other._count));

    /// <summary>Copies <paramref name="other"/> into this key.</summary>
    public void CopyFrom(TimestampColumnKey other)
    {
        if (_columns.Length < other._count)
        {
            _columns = new (ulong, int)[other._columns.Length];
        }

        other._columns.AsSpan(0, other._count).CopyTo(_columns);
        _count = other._count;
        _isUnknown = other._isUnknown;
    }
}
