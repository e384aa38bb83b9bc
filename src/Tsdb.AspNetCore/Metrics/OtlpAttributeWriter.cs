using System.Buffers;
using System.Globalization;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Encodes tags as OTLP attributes, with the types that OpenTelemetry's own exporter chooses. Not thread-safe; reused.</summary>
internal sealed class OtlpAttributeWriter
{
    private readonly ProtobufWriter _pair = new();
    private readonly ProtobufWriter _value = new();
    private readonly ProtobufWriter _array = new();
    private readonly ProtobufWriter _element = new();
    private readonly ArrayBufferWriter<byte> _text = new();

    /// <summary>Adds a field of type KeyValue.</summary>
    public void Write(ProtobufWriter message, uint field, KeyValuePair<string, object?> tag)
    {
        _value.Clear();
        if (tag.Value is byte[] bytes)
        {
            _value.Bytes(7, bytes);
        }
        else if (tag.Value is Array array)
        {
            _array.Clear();
            foreach (object? element in array)
            {
                _element.Clear();
                WriteScalar(_element, element);
                _array.Bytes(1, _element.Written);
            }

            _value.Bytes(5, _array.Written);
        }
        else
        {
            WriteScalar(_value, tag.Value);
        }

        _pair.Clear();
        WriteText(_pair, 1, tag.Key);
        _pair.Bytes(2, _value.Written);
        message.Bytes(field, _pair.Written);
    }

    /// <summary>Adds a field of type string.</summary>
    public void WriteText(ProtobufWriter message, uint field, string? text)
    {
        _text.ResetWrittenCount();
        System.Text.EncodingExtensions.GetBytes(System.Text.Encoding.UTF8, text.AsSpan(), _text);
        message.Bytes(field, _text.WrittenSpan);
    }

    // The fields of AnyValue. Null has none.
    private void WriteScalar(ProtobufWriter message, object? value)
    {
        switch (value)
        {
            case bool flag:
                message.Integer(2, flag ? 1UL : 0);
                break;
            case byte or sbyte or short or ushort or int or uint or long:
                message.Integer(3, (ulong)Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case float or double:
                message.Double(4, Convert.ToDouble(value, CultureInfo.InvariantCulture));
                break;
            case not null:
                WriteText(message, 1, Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
        }
    }
}
