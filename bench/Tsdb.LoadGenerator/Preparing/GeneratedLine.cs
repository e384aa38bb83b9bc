using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Tsdb.LoadGenerator.Preparing;

/// <summary>A line from <c>tsdb generate --set cpu-only</c>: numeric fields only, no escapes, and a nanosecond timestamp.</summary>
internal readonly ref struct GeneratedLine
{
    private GeneratedLine(ReadOnlySpan<byte> key, ReadOnlySpan<byte> fields, long timestampNs)
    {
        Key = key;
        Fields = fields;
        TimestampNs = timestampNs;
    }

    /// <summary>The measurement and tags, comma-separated.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>The fields, comma-separated.</summary>
    public ReadOnlySpan<byte> Fields { get; }

    public long TimestampNs { get; }

    public string Measurement => Encoding.UTF8.GetString(Key).Split(',')[0];

    /// <summary>The tags, sorted by name.</summary>
    public IEnumerable<(string Name, string Value)> Tags => Encoding.UTF8.GetString(Key).Split(',').Skip(1)
        .Select(tag => tag.Split('=', 2)).Select(tag => (Name: tag[0], Value: tag[1])).OrderBy(tag => tag.Name, StringComparer.Ordinal);

    /// <summary>The parsed field values, without the integer suffix <c>i</c>.</summary>
    /// <exception cref="FormatException">A field is not numeric.</exception>
    public IEnumerable<(string Name, double Value)> Numbers => Encoding.UTF8.GetString(Fields).Split(',')
        .Select(text => text.Split('=', 2)).Select(parts => (parts[0], double.Parse(parts[^1].TrimEnd('i'), CultureInfo.InvariantCulture)));

    /// <summary>Splits a line into key, fields and timestamp.</summary>
    public static GeneratedLine Parse(ReadOnlySpan<byte> line)
    {
        int keyEnd = line.IndexOf((byte)' ');
        int fieldsEnd = line.LastIndexOf((byte)' ');
        return keyEnd > 0 && fieldsEnd > keyEnd && Utf8Parser.TryParse(line[(fieldsEnd + 1)..], out long timestampNs, out int used)
            && used == line.Length - fieldsEnd - 1
            ? new GeneratedLine(line[..keyEnd], line[(keyEnd + 1)..fieldsEnd], timestampNs)
            : throw new FormatException($"Not a line from tsdb generate: \"{Encoding.UTF8.GetString(line[..Math.Min(line.Length, 100)])}\"");
    }
}
