using System.Buffers.Text;
using Tsdb.Model.Schema;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Formats the numbers and Booleans of the text formats.</summary>
internal static class ScalarText
{
    /// <summary>The size of a buffer for <see cref="Format"/>.</summary>
    public const int MaxBytes = PrometheusNumber.MaxLength;

    /// <summary>Writes a value that is not a string, and returns its length: 0 for null, and for a float that is not finite.</summary>
    public static int Format(FieldValue value, Span<byte> text)
    {
        int length = 0;
        switch (value.Type)
        {
            case FieldType.Float64 when value.AsDouble() is var number && double.IsFinite(number):
                PrometheusNumber.TryFormat(number, text, out length);
                break;
            case FieldType.Signed64:
                Utf8Formatter.TryFormat(value.AsInt64(), text, out length);
                break;
            case FieldType.Unsigned64:
                Utf8Formatter.TryFormat(value.AsUInt64(), text, out length);
                break;
            case FieldType.Bool:
                Utf8Formatter.TryFormat(value.AsBoolean(), text, out length, 'l');
                break;
        }

        return length;
    }
}
