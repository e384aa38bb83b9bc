using System.IO.Hashing;
using System.Text;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Collects the unreported string fields of a request. Not thread-safe.</summary>
/// <param name="skipped">Reports the fields.</param>
internal sealed class StringFieldCollector(SkippedStringFields skipped)
{
    private readonly Dictionary<ulong, StringField> _found = [];

    /// <summary>Collects the string fields of a line.</summary>
    /// <param name="text">The text the line is in.</param>
    /// <param name="prefix">Its measurement and tags.</param>
    /// <param name="fields">Its fields.</param>
    public void Collect(ReadOnlySpan<byte> text, TextRange prefix, ReadOnlySpan<FieldToken> fields)
    {
        ReadOnlySpan<byte> measurement = text[prefix.Start..LineScanner.FindMeasurementEnd(text, prefix.Start)];
        long seed = (long)XxHash3.HashToUInt64(measurement);
        foreach (ref readonly FieldToken field in fields)
        {
            if (field.Kind == FieldKind.String)
            {
                ReadOnlySpan<byte> key = text.Slice(field.KeyStart, field.KeyLength);
                ulong hash = XxHash3.HashToUInt64(key, seed);
                if (!skipped.IsReported(hash) && !_found.ContainsKey(hash))
                {
                    _found.Add(hash, new StringField(Encoding.UTF8.GetString(measurement), Encoding.UTF8.GetString(key)));
                }
            }
        }
    }

    /// <summary>Reports the collected fields.</summary>
    public void Report()
    {
        foreach ((ulong hash, StringField field) in _found)
        {
            skipped.Report(hash, field);
        }

        _found.Clear();
    }

    /// <summary>Discards the fields of a failed request, which the client will retry.</summary>
    public void Clear() => _found.Clear();
}
