using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Finds the properties of a record type that are written and read.</summary>
internal static class RecordType
{
    /// <exception cref="ArgumentException">The type has no valid name.</exception>
    public static string MeasurementOf(Type type)
    {
        string? named = type.GetCustomAttribute<TsdbMeasurementAttribute>()?.Name;
        string measurement = named ?? JsonNamingPolicy.SnakeCaseLower.ConvertName(type.Name);
        return LineSyntax.IsMeasurement(measurement) && (named is not null || !type.IsGenericType)
            ? measurement
            : throw new ArgumentException($"The type {type.Name} needs a [TsdbMeasurement] with a name that line protocol can hold.");
    }

    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public static RecordProperty[] PropertiesOf([DynamicallyAccessedMembers(ApiArguments.RecordMembers)] Type type)
    {
        if (type.IsPrimitive || type.IsAssignableTo(typeof(IEnumerable)))
        {
            throw new ArgumentException($"{type.Name} is a single value or a collection, but a record is a class or struct with a property per column.");
        }

        if (type.GetFields(BindingFlags.Public | BindingFlags.Instance).FirstOrDefault(IsMapped) is { } field)
        {
            throw new ArgumentException($"The member {type.Name}.{field.Name} must be a property, or have [TsdbIgnore].");
        }

        RecordProperty[] properties =
        [
            .. from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
               where property.GetMethod is not null && property.GetIndexParameters() is [] && IsMapped(property)
               select new RecordProperty(property),
        ];
        return properties is [] ? throw new ArgumentException($"The record type {type.Name} has no public properties.")
            : properties.GroupBy(property => property.Column).FirstOrDefault(same => same.Count() > 1) is { } clash
                ? throw new ArgumentException($"The properties {string.Join(" and ", clash)} all map to \"{clash.Key}\".")
            : properties;
    }

    private static bool IsMapped(MemberInfo member) => !Attribute.IsDefined(member, typeof(TsdbIgnoreAttribute));
}
