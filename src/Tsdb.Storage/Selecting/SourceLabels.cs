using System.Buffers;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Lists the label names or values that the selected series of one source have. Not thread-safe; used once.</summary>
/// <remarks>
/// A pair is listed once its posting list has a <em>witness</em>: a series that matches and has data in the range. For a broad selector that is nearly always
/// the first series tested. The search moves on to the next of three methods when it has cost as much as that one would, so it costs a small multiple of the
/// best: test the series of each list; select the matching series and intersect each list with them; read the pairs of the matching series.
/// </remarks>
internal sealed class SourceLabels
{
    /// <summary>The cost of visiting a pair, or of checking the data of a series, in the units of <see cref="IPairReader"/>.</summary>
    private const int StepCost = 64;

    private const int NamesPerSeries = 16; // reading the names of a series costs about as much as checking this many
    private const int PieceLength = 16; // short, because the first series is usually a witness

    private readonly ILabelIndex _index;
    private readonly int _source;
    private readonly ShardSet? _shards;
    private readonly SeriesPresence _presence;
    private readonly IPairReader _reader;
    private readonly SeriesSearch _search;
    private readonly bool _isWithin; // all series have data in the range
    private readonly bool _mayHaveEnded; // many series may have none
    private readonly PostingBuffer _common = new();
    private ArrayBufferWriter<byte>? _labels;
    private PostingBuffer? _selected; // the matching series, from the second method on
    private uint[]? _rented; // their storage
    private PostingBitmap? _bitmap; // the same series, if they are scattered: in the head, or among ended ones
    private long _budget; // what the current method may still cost

    /// <summary>Plans the selection against a source of samples.</summary>
    public SourceLabels(SourceSnapshot snapshot, int source, SeriesSelection selection, SeriesPresence presence, CancellationToken cancellationToken)
    {
        _index = snapshot.IndexOf(source);
        _source = source;
        _shards = selection.Shards;
        _presence = presence;
        _isWithin = snapshot.IsWithin(source, selection.Range);
        _mayHaveEnded = LifetimeFilter.Applies(snapshot, source, selection.Range);
        _reader = _index.ReadPairs();
        _search = new SeriesSearch(_index, _reader, selection.Matchers, cancellationToken);
        _budget = _search.MaxCount;
    }

    private bool ListsAll => _isWithin && _search.MatchesAll && _shards is null;

    /// <summary>Adds the values of a label.</summary>
    public void AddValues(ReadOnlySpan<byte> nameText, Utf8StringSet found)
    {
        uint name = _search.MaxCount == 0 ? IPairReader.None : _reader.FindName(nameText);
        (uint pair, int left) = name == IPairReader.None ? default : _reader.PairsOfName(name, []);
        Expect(Math.Min(left, _reader.IsSealed ? found.Limit : left));
        for (; left > 0; pair = _reader.NextPair(pair), left--)
        {
            if (IsExhausted())
            {
                AddValuesOfSelected(name, found);
                return;
            }

            if (_search.Rejects(name, pair))
            {
                continue;
            }

            ReadOnlySpan<byte> value = _reader.ValueOf(pair);
            if (_reader.IsSealed && found.IsBeyondLimit(value))
            {
                return;
            }

            if (found.Wants(value) && (ListsAll || TryFindWitness(pair, out _)))
            {
                found.Add(_reader.ValueOf(pair));
            }
        }
    }

    /// <summary>Adds the stored names of a namespace's labels.</summary>
    public void AddNames(SeriesNamespace space, Utf8StringSet found)
    {
        var names = new PostingBuffer();
        var missing = new HashSet<uint>();
        if (_search.MaxCount == 0)
        {
            return;
        }

        // Otherwise listing the names of each of many tables would cost the names of all of them.
        bool isNarrow = !_search.MatchesAll && _search.MaxCount < _reader.NameCount / NamesPerSeries;
        if (isNarrow)
        {
            CopyNamesOfSelected(names);
        }
        else
        {
            _reader.CopyNames(names);
        }

        foreach (uint name in names.Items)
        {
            if (space.Owns(_reader.TextOf(name)) && found.Wants(_reader.TextOf(name)))
            {
                _ = ListsAll ? found.Add(_reader.TextOf(name)) : missing.Add(name);
            }
        }

        if (isNarrow)
        {
            AddNamesOfSelected(missing, found);
            return;
        }

        Expect(missing.Count);
        foreach (uint name in names.Items)
        {
            for ((uint pair, int left) = _reader.PairsOfName(name, []); left > 0 && missing.Contains(name); pair = _reader.NextPair(pair), left--)
            {
                if (IsExhausted())
                {
                    AddNamesOfSelected(missing, found);
                    return;
                }

                if (!_search.Rejects(name, pair) && TryFindWitness(pair, out uint witness))
                {
                    AddNamesOf(witness, missing, found);
                }
            }
        }
    }

    /// <summary>Verifies that what was read is valid; see <see cref="IPairReader.Complete"/>.</summary>
    public void Complete()
    {
        _reader.Complete();
        if (_rented is not null)
        {
            ArrayPool<uint>.Shared.Return(_rented);
        }
    }

    // Skips the methods that cannot pay off with this many pairs to visit.
    private void Expect(int pairCount)
    {
        if (pairCount > 0 && (!_search.MatchesAll || _mayHaveEnded) && _budget < (long)pairCount * StepCost)
        {
            Select();
            _budget = _budget <= (long)pairCount * StepCost ? -1 : _budget;
        }
    }

    // Charges the visit of one pair, and returns true if it is time for the last method.
    private bool IsExhausted()
    {
        _presence.Poll();
        return _selected is not null && (_budget -= StepCost) < 0;
    }

    private void Select()
    {
        _rented = ArrayPool<uint>.Shared.Rent(_search.MaxCount);
        _selected = new PostingBuffer(_rented);
        _search.Select(_selected);
        _presence.KeepAlive(_source, _selected);
        _bitmap = _reader.IsSealed && !_mayHaveEnded ? null : PostingBitmap.Of(_selected.Items);
        _budget = _reader.CostOfReading(_selected.Items);
    }

    private bool TryFindWitness(uint pair, out uint witness)
    {
        Span<uint> scratch = stackalloc uint[PieceLength];
        PostingWalk walk = _selected is null ? _reader.Walk(pair) : default;
        while (_selected is null)
        {
            ReadOnlySpan<uint> piece = _reader.Read(ref walk, from: 0, scratch);
            for (int i = 0; i < piece.Length && piece[i] < _search.SeriesLimit && _budget >= 0; i++)
            {
                witness = piece[i];
                _budget -= _search.MatchesAll ? 0 : _reader.CostOfReading(piece.Slice(i, 1));
                if (_search.Matches(witness) && HasData(witness))
                {
                    return true;
                }
            }

            if (_budget < 0)
            {
                Select();
            }
            else if (piece.IsEmpty)
            {
                witness = 0;
                return false;
            }
        }

        return TryFindSelected(pair, _selected, scratch, out witness);
    }

    private bool TryFindSelected(uint pair, PostingBuffer selected, Span<uint> scratch, out uint witness)
    {
        var postings = new CommonPostings(_reader, pair, selected.Items, scratch, _bitmap);
        (bool isFound, witness) = (false, 0);
        for (_common.Clear(); !isFound && postings.CopyNext(_common); _common.Clear())
        {
            for (int i = 0; i < _common.Count && !isFound; i++)
            {
                witness = _common.Items[i];
                isFound = HasData(witness);
            }
        }

        _budget -= postings.Cost;
        return isFound;
    }

    private void AddValuesOfSelected(uint name, Utf8StringSet found)
    {
        var settled = new HashSet<uint> { IPairReader.None };
        foreach (uint series in _selected!.Items)
        {
            _presence.Poll();
            uint pair = _reader.PairOf(series, name);
            if (!settled.Contains(pair) && (!found.Wants(_reader.ValueOf(pair)) || (HasData(series) && found.Add(_reader.ValueOf(pair)))))
            {
                settled.Add(pair);
            }
        }
    }

    private void CopyNamesOfSelected(PostingBuffer names)
    {
        Select();
        foreach (uint series in _selected!.Items)
        {
            _presence.Poll();
            foreach (uint pair in _reader.PairsOf(series))
            {
                names.Add(_reader.NameOf(pair));
            }
        }

        names.SortDistinct();
    }

    private void AddNamesOfSelected(HashSet<uint> missing, Utf8StringSet found)
    {
        ReadOnlySpan<uint> selected = _selected!.Items;
        for (int i = 0; i < selected.Length && missing.Count > 0; i++)
        {
            _presence.Poll();
            bool hasMissing = false;
            foreach (uint pair in _reader.PairsOf(selected[i]))
            {
                hasMissing |= missing.Contains(_reader.NameOf(pair));
            }

            if (hasMissing && HasData(selected[i]))
            {
                AddNamesOf(selected[i], missing, found);
            }
        }
    }

    private void AddNamesOf(uint series, HashSet<uint> missing, Utf8StringSet found)
    {
        foreach (uint pair in _reader.PairsOf(series))
        {
            uint name = _reader.NameOf(pair);
            if (missing.Remove(name))
            {
                found.Add(_reader.TextOf(name));
            }
        }
    }

    // Only a failure is charged: each method needs one success per result.
    private bool HasData(uint series)
    {
        bool hasData = (_isWithin || _presence.Has(_source, series)) && IsInShards(series);
        _budget -= hasData ? 0 : StepCost;
        return hasData;
    }

    private bool IsInShards(uint series)
    {
        if (_shards is null)
        {
            return true;
        }

        _presence.Poll();
        (_labels ??= new ArrayBufferWriter<byte>(512)).ResetWrittenCount();
        _index.CopyLabels(series, _labels);
        return ShardFilter.Includes(_shards, _labels.WrittenSpan);
    }
}
