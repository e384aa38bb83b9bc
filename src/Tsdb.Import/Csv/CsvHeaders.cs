using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Csv;

/// <summary>Follows the headers of a file with several tables: InfluxDB's annotated CSV, or concatenated files. Not thread-safe.</summary>
internal sealed partial class CsvHeaders
{
    private const int DetectionBytes = 64 << 10;

    private readonly List<string[]> _annotations = [];
    private readonly ArrayBufferWriter<byte> _text = new(); // the current annotations and header
    private readonly byte[] _keyName = []; // a name that marks a header without annotations
    private readonly byte[][] _subheads = [];
    private byte[] _first = [];
    private bool _expectsHeader;

    /// <summary>Starts after the first header of a file without annotations.</summary>
    public CsvHeaders(CsvLayout table, string keyName)
    {
        (Delimiter, SkippedLines, _keyName) = (table.Delimiter, table.SkippedLines, Encoding.UTF8.GetBytes(keyName));
        _first = table.Header.Length == 0 ? [] : [.. table.Header, (byte)'\n'];
        _subheads = table.Subheads;
    }

    private CsvHeaders(byte delimiter, int skippedLines) => (Delimiter, SkippedLines, IsAnnotated, _expectsHeader) = (delimiter, skippedLines, true, true);

    public byte Delimiter { get; }

    /// <summary>The lines at the start of the file that are not to be passed to <see cref="TryTake"/>.</summary>
    public int SkippedLines { get; }

    public bool IsAnnotated { get; }

    /// <summary>The latest header that was taken; a new array for each.</summary>
    public string[] Names { get; private set; } = [];

    /// <summary>The first header that was taken.</summary>
    public string[] FirstNames { get; private set; } = [];

    /// <summary>True if the current table is the result of a Flux query.</summary>
    public bool IsQueryResult => Names.Contains("result") && Names.Contains("table");

    /// <summary>Recognizes annotated CSV, also in its forms without annotation rows; null for any other text.</summary>
    public static CsvHeaders? DetectAnnotated(TextSample sample, char? statedDelimiter)
    {
        string text = Encoding.Latin1.GetString(sample.Lines[..Math.Min(sample.Lines.Length, DetectionBytes)]);
        if (AnnotatedStart().Match(text) is not { Success: true } start
            || text.AsSpan(0, start.Index + start.Length).Contains(CsvColumns.ValueName, StringComparison.Ordinal))
        {
            return null;
        }

        string header = start.Groups["header"].Value;
        char delimiter = statedDelimiter
            ?? (MeasureSeparatorLine(sample.Lines, out byte declared) > 0 ? (char)declared
                : (header.AsSpan().ContainsAny(",;\t") ? ",;\t" : ",|").MaxBy(candidate => header.AsSpan().Count(candidate)));
        return new CsvHeaders((byte)delimiter, text.AsSpan(0, start.Index).Count('\n'));
    }

    /// <summary>Returns the length of Excel's <c>sep=;</c> line; 0 if there is none.</summary>
    public static int MeasureSeparatorLine(ReadOnlySpan<byte> text, out byte delimiter)
    {
        int length = text.IndexOf((byte)'\n') + 1;
        ReadOnlySpan<byte> line = text[..length].TrimEnd("\r\n"u8).Trim((byte)'"');
        bool isDeclared = line.Length == "sep=;".Length && Ascii.EqualsIgnoreCase(line[..^1], "sep="u8) && CsvOptions.IsDelimiter((char)line[^1]);
        delimiter = isDeclared ? line[^1] : default;
        return isDeclared ? length : 0;
    }

    /// <summary>Returns the lines with which the rest of the file can be read on its own.</summary>
    public byte[] Context()
    {
        ReadOnlySpan<byte> later = _text.WrittenSpan.SequenceEqual(_first) ? [] : _text.WrittenSpan;
        return [.. _first, .. _subheads.SelectMany(line => line.Append((byte)'\n')), .. later];
    }

    /// <summary>Returns the cells of the current table's annotations of a name, such as <c>#group</c>, without that name.</summary>
    public IEnumerable<string[]> Annotations(string name) => _annotations.Where(row => row[0].StartsWith(name, StringComparison.OrdinalIgnoreCase))
        .Select(row => (string[])[row[0][name.Length..].Trim(), .. row[1..]]);

    /// <summary>Returns true for a record that is a header, an annotation or a comment.</summary>
    /// <exception cref="MalformedMessageException">A table has too many annotations.</exception>
    public bool TryTake(CsvFields row, ReadOnlySpan<byte> record)
    {
        if (RepeatsFirstHeader(record))
        {
            return true;
        }

        bool isMarked = IsAnnotated && row[0].StartsWith((byte)'#');
        if (isMarked && !Annotation().IsMatch(row.Text(0)))
        {
            return _expectsHeader || Names[0].Length == 0 || row.FilledCount == 1 || row[0].StartsWith("# "u8); // otherwise a value such as #1
        }

        if (!isMarked && !_expectsHeader && !IsHeader(row, record))
        {
            return false;
        }

        if (!_expectsHeader)
        {
            if (!isMarked && row.ToNames().SequenceEqual(Names))
            {
                return true; // the annotations still apply
            }

            _annotations.Clear();
            _text.ResetWrittenCount();
        }

        _text.Write([.. record, (byte)'\n']);
        if (_text.WrittenCount > 2 * CsvFields.MaxRecordBytes)
        {
            throw new MalformedMessageException($"The annotations of a table are longer than {2 * CsvFields.MaxRecordBytes} bytes. Earlier rows were read.");
        }

        _expectsHeader = isMarked;
        if (isMarked)
        {
            _annotations.Add([.. Enumerable.Range(0, row.Count).Select(row.Text)]);
        }
        else
        {
            (Names, _first) = (row.ToNames(), _first.Length == 0 ? _text.WrittenSpan.ToArray() : _first);
            FirstNames = FirstNames.Length == 0 ? Names : FirstNames;
        }

        return true;
    }

    // Leading comments and annotations, and the header after them.
    [GeneratedRegex(
        """
        ^("?\#.*\n){0,20} (
            "?\#(datatype|constant)[ ,;|\t"].*\n (?>(\s*"?\#.*\n)*) [\r\n]*(?<header>.*)
          | (?<header>[",;\t]*result[",;\t]+table[",;\t]+(.*[",;\t])?_(time|value)\b.*
            | (?=.*[,;\t])(?=.*\|(dateTime|double|long))[^=\n]*\|measurement\b.*) )
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex AnnotatedStart();

    [GeneratedRegex(@"\A#(datatype|group|default|constant|concat|timezone)( |\z)", RegexOptions.IgnoreCase)]
    private static partial Regex Annotation();

    // Concatenated downloads repeat the header and the units below it. The first table then goes on, with its joined names.
    private bool RepeatsFirstHeader(ReadOnlySpan<byte> record)
    {
        foreach (byte[] subhead in _subheads)
        {
            if (record.SequenceEqual(subhead))
            {
                return true;
            }
        }

        return Names.Length == 0 && IsFirstHeader(record);
    }

    private bool IsFirstHeader(ReadOnlySpan<byte> record) => _first.Length == record.Length + 1 && _first.AsSpan().StartsWith(record);

    private bool IsHeader(CsvFields row, ReadOnlySpan<byte> record)
    {
        bool hasName = (_text.WrittenCount > 0 ? _text.WrittenSpan : _first) is [.. var lines, _]
            && lines.EndsWith(record) && lines[..^record.Length] is [] or [.., (byte)'\n'];
        if (hasName || IsFirstHeader(record))
        {
            return true;
        }

        for (int i = 0; i < row.Count && !hasName; i++)
        {
            hasName = IsAnnotated ? i is 1 or 2 && (row[i].SequenceEqual("table"u8) || row[i].SequenceEqual("reference"u8))
                    && (row[i - 1].SequenceEqual("result"u8) || row[i - 1].SequenceEqual("error"u8))
                : _keyName.Length > 0 && (Ascii.EqualsIgnoreCase(row[i], _keyName) || row[i].SequenceEqual(_keyName));
        }

        return hasName && ((IsAnnotated && row[0].IsEmpty) || CsvLayout.HasOnlyWords(row));
    }
}
