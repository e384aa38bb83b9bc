namespace Tsdb.Storage.Postings;

/// <summary>Intersects a stored posting list with candidates, piece by piece. Each side skips ahead to the other, and the list is never copied.</summary>
/// <param name="reader">The index.</param>
/// <param name="pair">The pair whose list is read.</param>
/// <param name="candidates">Ascending series numbers.</param>
/// <param name="scratch">Limits the length of a decoded piece.</param>
/// <param name="bitmap">The same candidates, if they are intersected with many lists.</param>
internal ref struct CommonPostings(IPairReader reader, uint pair, ReadOnlySpan<uint> candidates, Span<uint> scratch, PostingBitmap? bitmap = null)
{
    private readonly Span<uint> _scratch = scratch;
    private ReadOnlySpan<uint> _rest = candidates;
    private PostingWalk _walk = reader.Walk(pair);

    /// <summary>The cost so far.</summary>
    public readonly long Cost => _walk.Cost;

    /// <summary>Adds the candidates in the next piece, which may be none. Returns false at the end.</summary>
    public bool CopyNext(PostingBuffer common)
    {
        ReadOnlySpan<uint> piece = _rest.IsEmpty ? [] : reader.Read(ref _walk, _rest[0], _scratch);
        if (piece.IsEmpty)
        {
            return false;
        }

        if (bitmap is not null && piece.Length < _scratch.Length)
        {
            bitmap.CopyCommon(piece, common); // the end of the list, which leaves nothing to skip
            return true;
        }

        int first = PostingSets.FindFrom(_rest, 0, piece[0]);
        int end = PostingSets.FindFrom(_rest, first, piece[^1] + 1);
        if (bitmap is not null && end - first > piece.Length)
        {
            bitmap.CopyCommon(piece, common);
        }
        else if (first < end)
        {
            int from = PostingSets.FindFrom(piece, 0, _rest[first]);
            PostingSets.CopyCommon(_rest[first..end], piece[from..PostingSets.FindFrom(piece, from, _rest[end - 1] + 1)], common);
        }

        _rest = _rest[end..];
        return true;
    }
}
