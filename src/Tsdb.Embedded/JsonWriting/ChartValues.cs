using Tsdb.Query.Results;
using Tsdb.Model.Labels;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes the values in the JSON of a chart.</summary>
internal static class ChartValues
{
    /// <summary>Writes a number, or <c>"NaN"</c>, <c>"+Inf"</c> or <c>"-Inf"</c>.</summary>
    public static void WriteNumber(JsonText output, double value)
    {
        if (double.IsFinite(value))
        {
            PrometheusNumber.TryFormat(value, output.GetSpan(PrometheusNumber.MaxLength), out int length);
            output.Advance(length);
        }
        else
        {
            output.Text(PrometheusNumber.ToText(value));
        }
    }

    /// <summary>Writes pairs of name and value. An object would lose their order where a name is a number.</summary>
    public static void WriteLabels(JsonText output, IReadOnlyList<Label> labels)
    {
        output.Raw("["u8);
        for (int i = 0; i < labels.Count; i++)
        {
            output.Raw(i > 0 ? ",["u8 : "["u8);
            output.Text(labels[i].Name);
            output.Raw(","u8);
            output.Text(labels[i].Value);
            output.Raw("]"u8);
        }

        output.Raw("]"u8);
    }
}
