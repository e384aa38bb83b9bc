using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Reads the labels of a cursor's series, keeping the reader of the current source open. A mutable struct: do not copy it.</summary>
internal struct CursorLabels
{
    private LabelReader? _reader;
    private byte[][]? _names;
    private int _source;

    /// <summary>Returns the labels of a series, at least those with the given names, or all for null. They are valid until another series is read.</summary>
    public ReadOnlySpan<byte> Read(SourceSnapshot snapshot, SeriesPart series, byte[][]? names)
    {
        if (_reader is null || _source != series.Source || _names != names)
        {
            Close();
            (_reader, _source, _names) = (snapshot.IndexOf(series.Source).ReadLabels(names), series.Source, names);
        }

        return _reader.Read(series.Series);
    }

    /// <summary>Closes the reader, which invalidates the labels.</summary>
    public void Close()
    {
        _reader?.Close();
        _reader = null;
    }
}
