using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Finds the properties of a record type that are written and read.</summary>
internal static class RecordType
{
    /// <exception cref="ArgumentException">The type has no valid name.</exception>
    public static string MeasurementOf(Type type)
    {
        string? named = RecordAttributes.Find<TsdbMeasurementAttribute>(type)?.Name;
        string measurement = named ?? JsonNamingPolicy.SnakeCaseLower.ConvertName(type.Name);
        return LineSyntax.IsMeasurement(measurement) && (named is not null || !type.IsGenericType)
            ? measurement
            : throw new ArgumentException($"The type {type.Name} needs a [TsdbMeasurement] with a name that line protocol can hold.");
    }

    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public static RecordProperty[] PropertiesOf([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type) => PropertiesOf(type, type);

    /// <summary>Returns the properties of a declared type, followed by those that the type of an instance adds.</summary>
    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public static RecordProperty[] PropertiesOf([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type declared, Type actual)
    {
        RecordProperty[] properties = Find(declared, actual);
        if (properties.FirstOrDefault(property => property is { Column: RecordProperty.TimeColumn, CanBeTime: false }) is { } invalid)
        {
            throw new ArgumentException(
                $"The property {invalid} is invalid: only a DateTimeOffset, DateTime or DateOnly maps to \"time\". Rename it in an attribute.");
        }

        if (!properties.Any(property => property.IsTime) && properties.Where(property => property.CanBeTime) is var dates && dates.Any())
        {
            throw new ArgumentException($"The properties {string.Join(" and ", dates)} all map to \"time\". Choose the time with [TsdbField(\"time\")].");
        }

        return properties;
    }

    /// <summary>Returns the properties for a row of SQL, which may have any number of times, and a column <c>time</c> of any type.</summary>
    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public static RecordProperty[] SqlPropertiesOf([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type) => Find(type, type);

    private static RecordProperty[] Find([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type declared, Type actual)
    {
        if (ValueCodec.Of(actual) is not null || actual.IsAssignableTo(typeof(IEnumerable)) || actual == typeof(JsonElement))
        {
            throw new ArgumentException(
                $"{actual.Name} is a single value or a collection, but a record is a class or struct with a property per column. " +
                "For columns that are known only at run time, use Dictionary<string, object?>.");
        }

        if (actual != declared && !UndeclaredMembers.AreKept(actual))
        {
            throw new ArgumentException($"The properties that {actual.Name} adds to {declared.Name} are unknown.{UndeclaredMembers.Advice(actual)}");
        }

        if (UndeclaredMembers.Fields(actual).FirstOrDefault(field => field.IsPublic && !IsIgnored(field) && !IsJsonIgnored(field)) is { } member)
        {
            throw new ArgumentException($"The member {actual.Name}.{member.Name} must be a property, or have [TsdbIgnore].");
        }

        List<PropertyInfo> infos = [.. UndeclaredMembers.Properties(declared)];
        IEnumerable<PropertyInfo> ofBaseInterfaces = declared.IsInterface ? UndeclaredMembers.InterfaceProperties(declared) : [];
        foreach (PropertyInfo info in ofBaseInterfaces.Concat(UndeclaredMembers.Properties(actual)))
        {
            if (infos.Find(known => UndeclaredMembers.AreSame(known, info)) is not { } inherited)
            {
                infos.Add(info);
            }
            else if (!IsIgnored(inherited) && RecordAttributes.OfColumn(info).Except(RecordAttributes.OfColumn(inherited)).Any())
            {
                throw new ArgumentException(
                    $"The property {RecordProperty.NameOf(info)} is written as {RecordProperty.NameOf(inherited)}, so that needs the same attributes.");
            }
        }

        RecordProperty[] properties = [.. infos.Where(info => !IsIgnored(info)).Select(Map).OfType<RecordProperty>()];
        TimeOf(properties)?.IsTime = true;
        if (properties.GroupBy(property => property.Column).FirstOrDefault(same => same.Count() > 1) is { } clash)
        {
            throw new ArgumentException($"The properties {string.Join(" and ", clash)} all map to \"{clash.Key}\".");
        }

        return properties is [] ? throw new ArgumentException($"The record type {actual.Name} has no public properties.") : properties;
    }

    private static RecordProperty? Map(PropertyInfo info)
    {
        string subject = $"property {RecordProperty.NameOf(info)}";
        if (ValueMapping.Of(info.PropertyType, subject, info) is { } values)
        {
            return new RecordProperty(info, values);
        }

        return IsJsonIgnored(info) && RecordAttributes.OfColumn(info) is []
            ? null
            : throw new ArgumentException($"The {subject} has a type that cannot be stored, so it needs [TsdbConverter] or [TsdbIgnore].");
    }

    private static RecordProperty? TimeOf(RecordProperty[] properties)
    {
        if (properties.FirstOrDefault(property => property.Column == RecordProperty.TimeColumn) is { } named)
        {
            return named.CanBeTime ? named : null;
        }

        RecordProperty[] dates = [.. properties.Where(property => property.CanBeTime)];
        return dates is [var only] ? only : dates.FirstOrDefault(date => date.Name.Equals("Timestamp", StringComparison.OrdinalIgnoreCase));
    }

    private static bool IsIgnored(MemberInfo member) => RecordAttributes.Find<TsdbIgnoreAttribute>(member) is not null;

    private static bool IsJsonIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };
}
