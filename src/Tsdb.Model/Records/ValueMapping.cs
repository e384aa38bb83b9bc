using System.Reflection;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Converts the values of a property, parameter or scalar result by their converter, if any, and their codec. Errors name the subject.</summary>
internal sealed class ValueMapping
{
    private readonly IValueConverter? _converter;
    private readonly ValueCodec _codec;
    private readonly string _subject;

    private ValueMapping(Type type, IValueConverter? converter, ValueCodec codec, string subject)
    {
        Type = type;
        StoredType = converter?.StoredType ?? type;
        _converter = converter;
        _codec = codec;
        _subject = subject;
    }

    /// <summary>The type of the values, without <see cref="Nullable{T}"/>.</summary>
    public Type Type { get; }

    public Type StoredType { get; }

    public bool HasConverter => _converter is not null;

    /// <summary>Returns null if the type needs a converter and has none.</summary>
    /// <exception cref="ArgumentException">The converter is invalid.</exception>
    public static ValueMapping? Of(Type type, string subject, PropertyInfo? property = null)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        TsdbConverterAttribute? ofProperty = property is null ? null : RecordAttributes.Find<TsdbConverterAttribute>(property);
        if ((ofProperty ?? type.GetCustomAttribute<TsdbConverterAttribute>()) is not { } attribute)
        {
            return ValueCodec.Of(type) is { } own ? new ValueMapping(type, null, own, subject) : null;
        }

        return attribute.ConverterType is { IsAbstract: false, ContainsGenericParameters: false }
            && attribute.ConverterType.GetConstructor(Type.EmptyTypes)?.Invoke(null) is IValueConverter converter
            && type.IsAssignableTo(converter.ValueType)
            && ValueCodec.Of(converter.StoredType) is { } codec
                ? new ValueMapping(type, converter, codec, subject)
                : throw new ArgumentException(
                    $"The converter of {subject} must be a TsdbConverter<{type.Name}, TStored> with a public parameterless constructor, " +
                    "where TStored needs no converter.");
    }

    public FieldValue ToField(object value) => Write(value, _codec.ToField);

    public string ToTag(object value) => Write(value, _codec.ToTag);

    public object ToStored(object value) => Write(value, stored => stored);

    /// <summary>Returns the tag of the value that a text stands for, such as the name for the number of an enum; null if there is none.</summary>
    public string? NormalizeTag(string text) => _codec.FromCell(text) is { } stored ? _codec.ToTag(stored) : null;

    /// <summary>Converts a cell of a <see cref="TsdbTable"/>.</summary>
    /// <exception cref="TsdbRecordException">The cell does not fit.</exception>
    public object FromCell(object cell, string column)
    {
        cell = TimeCell.Adapt(cell, StoredType);
        object stored = cell.GetType() == StoredType ? cell : _codec.FromCell(cell) ?? throw Mismatch(cell, column);
        if (_converter is null)
        {
            return stored;
        }

        try
        {
            object? value = _converter.Read(stored);
            return Type.IsInstanceOfType(value) ? value : throw new InvalidCastException($"it returned no {Type.Name}.");
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new TsdbRecordException($"The converter of {_subject} failed for the column \"{column}\": {error.Message}", error);
        }
    }

    public TsdbRecordException Mismatch(object? cell, string column)
    {
        string found = cell switch
        {
            null => "no value",
            string { Length: <= 100 } name when Type.IsEnum => $"a string, \"{name}\"",
            string => "a string",
            Dictionary<string, object?> => "a selector without ['value'] or ['time']",
            _ => $"the {cell.GetType().Name} {ResultText.Cell(cell)}",
        };
        string remedy = cell is null
            ? ": make it nullable. If the row is not one of your records, rename the metric that is named like the measurement, or like MEASUREMENT_FIELD"
            : "";
        return new($"The column \"{column}\" has {found}, which does not fit the {Type.Name} {_subject}{remedy}.");
    }

    private TResult Write<TResult>(object value, Func<object, TResult> encode)
    {
        try
        {
            return encode(_converter is null ? value : _converter.Write(value) ?? throw new InvalidCastException("its converter returned null."));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new ArgumentException($"The value of {_subject} cannot be stored: {error.Message}", error);
        }
    }
}
