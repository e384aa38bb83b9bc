using System.Text;
using Tsdb.Model.Labels;

namespace Tsdb.Model.Records;

/// <summary>The measurement and the tags of a <see cref="RecordLine.SeriesKey"/>, without their escapes.</summary>
internal sealed record SeriesName(string Measurement, Label[] Tags)
{
    // No name has a line break, so these two can stand for the escaped separators while the key is split.
    public static SeriesName Of(ReadOnlySpan<byte> key)
    {
        string[] parts = Encoding.UTF8.GetString(key).Replace("\\,", "\n", StringComparison.Ordinal).Split(',');
        IEnumerable<string[]> tags = parts.Skip(1).Select(tag => tag.Replace("\\=", "\r", StringComparison.Ordinal).Split('='));
        return new SeriesName(Unescape(parts[0]), [.. tags.Select(tag => new Label(Unescape(tag[0]), Unescape(tag[1])))]);

        static string Unescape(string text) => text.Replace("\\ ", " ", StringComparison.Ordinal).Replace('\n', ',').Replace('\r', '=');
    }

    /// <summary>Returns the measurement of a key, with its escapes.</summary>
    public static ReadOnlySpan<byte> MeasurementOf(ReadOnlySpan<byte> key)
    {
        int end = 0;
        while (end < key.Length && (key[end] != ',' || key[end - 1] == '\\'))
        {
            end++;
        }

        return key[..end];
    }
}
