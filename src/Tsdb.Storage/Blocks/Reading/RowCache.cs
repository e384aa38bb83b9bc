namespace Tsdb.Storage.Blocks.Reading;

/// <summary>Remembers a number for each row of a block that queries have used. Safe for concurrent use: a race only loses an entry.</summary>
/// <param name="rowCount">The number of rows.</param>
internal sealed class RowCache(int rowCount)
{
    private const int PageRows = 256;

    private uint[]?[]? _pages;
    private bool _isUsed;

    public long MemoryBytes => _pages?.Sum(static page => IntPtr.Size + (page is null ? 0L : PageRows * sizeof(uint))) ?? 0;

    /// <summary>The entry of a row; 0 until it is set.</summary>
    public ref uint this[uint row]
    {
        get
        {
            _isUsed = true;
            uint[]?[] pages = _pages ??= new uint[(rowCount / PageRows) + 1][];
            return ref (pages[row / PageRows] ?? (pages[row / PageRows] = new uint[PageRows]))[row % PageRows];
        }
    }

    /// <summary>Clears the cache if it was not used since the last call.</summary>
    public void ReleaseIdle()
    {
        _pages = _isUsed ? _pages : null;
        _isUsed = false;
    }
}
