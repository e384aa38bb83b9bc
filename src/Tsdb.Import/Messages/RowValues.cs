using System.Buffers;
using System.Text;
using Tsdb.Import.Tables.Converting;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Import.Messages;

/// <summary>The values of one row. Few rows are ever compared, so the text is parsed only then. Not thread-safe.</summary>
/// <param name="text">The fields as <see cref="MessageShape"/> writes them, such as <c>id=11,state="on"</c>.</param>
internal sealed class RowValues(byte[] text)
{
    public int SizeBytes => text.Length;

    // A stored field can have a number and a string at one time, so a name may repeat.
    private List<(string Name, ulong Hash)> Values => field ??= Parse(text);

    public void Add(string name, ulong hash)
    {
        if (!Values.Contains((name, hash)))
        {
            Values.Add((name, hash));
        }
    }

    public void Add(RowValues other) => other.Values.ForEach(value => Add(value.Name, value.Hash));

    /// <summary>Returns true if writing these values over another row would change one of its fields.</summary>
    public bool WouldChange(RowValues other)
    {
        foreach ((string Name, ulong Hash) value in Values)
        {
            if (other.Has(value.Name) && !other.Values.Contains(value))
            {
                return true;
            }
        }

        return false;
    }

    public bool SharesFieldWith(RowValues other) => Values.Exists(value => other.Has(value.Name));

    private static List<(string, ulong)> Parse(ReadOnlySpan<byte> fields)
    {
        List<(string, ulong)> values = [];
        var name = new ArrayBufferWriter<byte>();
        while (!fields.IsEmpty)
        {
            int nameLength = IndexOfUnescaped(fields, (byte)'=');
            name.ResetWrittenCount();
            Escapes.AppendUnescaped(fields[..nameLength], isMeasurement: false, name);
            fields = fields[(nameLength + 1)..];
            int length = fields[0] == '"' ? IndexOfUnescaped(fields[1..], (byte)'"') + 2 : IndexOfUnescaped(fields, (byte)',');
            values.Add((Encoding.UTF8.GetString(name.WrittenSpan), ValueHash.Of(fields[..length])));
            fields = fields[Math.Min(length + 1, fields.Length)..];
        }

        return values;
    }

    // Returns the length if there is none. In a string, a backslash also escapes a backslash; in a name, it does not.
    private static int IndexOfUnescaped(ReadOnlySpan<byte> span, byte end)
    {
        int at = 0;
        while (at < span.Length && span[at] != end)
        {
            bool isEscape = span[at..] is [(byte)'\\', var next, ..] && (next == end || end == '"');
            at += isEscape ? 2 : 1;
        }

        return at;
    }

    private bool Has(string name)
    {
        foreach ((string own, _) in Values)
        {
            if (own == name)
            {
                return true;
            }
        }

        return false;
    }
}
