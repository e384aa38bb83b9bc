using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Model.Text;

namespace Tsdb.Query.Formatting;

/// <summary>Label sets as Prometheus prints them in errors: <c>{__name__="up", job="api"}</c>.</summary>
internal static class LabelText
{
    /// <summary>Formats two label sets in sorted order, because the read order can vary between queries.</summary>
    public static string OfBoth(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        CanonicalLabels.Compare(one, other) <= 0 ? $"{Of(one)}, {Of(other)}" : $"{Of(other)}, {Of(one)}";

    /// <summary>The text of canonical labels.</summary>
    public static string Of(ReadOnlySpan<byte> canonical)
    {
        var text = new StringBuilder("{");
        while (!canonical.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref canonical);
            if (text.Length > 1)
            {
                text.Append(", ");
            }

            string value = Encoding.UTF8.GetString(label.Value);
            text.Append(Encoding.UTF8.GetString(label.Name)).Append("=\"")
                .Append(value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal))
                .Append('"');
        }

        return VisibleText.Of(text.Append('}').ToString());
    }
}
