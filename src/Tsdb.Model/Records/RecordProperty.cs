using System.Reflection;
using System.Text.Json;

namespace Tsdb.Model.Records;

/// <summary>A property of a record type, and the tag, field or time that it maps to.</summary>
internal sealed class RecordProperty
{
    public const string TimeColumn = "time";

    private static readonly Type[] FieldTypes = [typeof(double), typeof(float), typeof(long), typeof(int), typeof(ulong), typeof(bool), typeof(string)];

    /// <exception cref="ArgumentException">The property cannot be mapped.</exception>
    public RecordProperty(PropertyInfo info)
    {
        (TsdbTagAttribute? tag, TsdbFieldAttribute? field) = (info.GetCustomAttribute<TsdbTagAttribute>(), info.GetCustomAttribute<TsdbFieldAttribute>());
        (Info, Type, IsTag) = (info, Nullable.GetUnderlyingType(info.PropertyType) ?? info.PropertyType, tag is not null);
        IsTime = Type == typeof(DateTimeOffset) || Type == typeof(DateTime);
        IsNullable = new NullabilityInfoContext().Create(info).ReadState != NullabilityState.NotNull;
        Column = tag?.Name ?? field?.Name ?? (IsTime ? TimeColumn : JsonNamingPolicy.SnakeCaseLower.ConvertName(info.Name));
        string? fault =
            IsTag && field is not null ? "is both a tag and a field"
            : IsTag && Type != typeof(string) ? "is a tag, so it must be a string"
            : !IsTime && !FieldTypes.Contains(Type)
                ? "must be a double, float, long, int, ulong, bool, string, DateTimeOffset or DateTime, or have [TsdbIgnore]"
            : IsTime != (Column == TimeColumn) ? $"is invalid: a DateTimeOffset or DateTime, and nothing else, maps to \"{TimeColumn}\""
            : null;
        if (fault is not null)
        {
            throw new ArgumentException($"The property {this} {fault}.");
        }
    }

    public PropertyInfo Info { get; }

    /// <summary>The type of its values, without <see cref="Nullable{T}"/>.</summary>
    public Type Type { get; }

    public string Name => Info.Name;

    public string Column { get; }

    public bool IsTag { get; }

    public bool IsTime { get; }

    public bool IsNullable { get; }

    /// <summary>Converts a cell of a <see cref="TsdbTable"/> to a value of the property.</summary>
    /// <exception cref="TsdbRecordException">The cell does not fit.</exception>
    public object? ValueOf(object? cell) => cell switch
    {
        null or "" when IsTag => IsNullable ? null : "", // an empty tag is an absent one
        null when IsNullable => null,
        not null when cell.GetType() == Type => cell,
        DateTimeOffset time when IsTime => time.UtcDateTime,
        double number when Type == typeof(float) && float.IsFinite((float)number) => (float)number,
        double number when double.IsInteger(number) && Math.Abs(number) < 1L << 53 && FromInteger((long)number) is { } value => value,
        long number when FromInteger(number) is { } value => value,
        ulong number when FromInteger(number) is { } value => value,
        _ => throw new TsdbRecordException(
            $"The column \"{Column}\" has {Describe(cell)}, which does not fit the {Type.Name} property {this}{(cell is null ? ": make it nullable" : "")}."),
    };

    public override string ToString() => $"{Info.ReflectedType!.Name}.{Info.Name}";

    private static string Describe(object? cell) =>
        cell switch { null => "no value", string => "a string", _ => $"the {cell.GetType().Name} {ResultText.Cell(cell)}" };

    private object? FromInteger(Int128 number) => Type.GetTypeCode(Type) switch
    {
        TypeCode.Int64 when (long)number == number => (long)number,
        TypeCode.Int32 when (int)number == number => (int)number,
        TypeCode.UInt64 when (ulong)number == number => (ulong)number,
        TypeCode.Double when (Int128)(double)number == number => (double)number,
        TypeCode.Single when (Int128)(float)number == number => (float)number,
        _ => (object?)null,
    };
}
