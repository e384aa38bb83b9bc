using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Converts single values as records store them, so that parameters and filters match what was written.</summary>
internal static class StoredValues
{
    /// <summary>Returns a value as a field stores it.</summary>
    /// <param name="value">The value; null results in null.</param>
    /// <param name="name">What an error calls the value, such as <c>$room</c>.</param>
    /// <param name="property">The property that the value is compared with, if it is known.</param>
    /// <exception cref="ArgumentException">The value cannot be stored.</exception>
    public static FieldValue Field(object? value, string name, RecordProperty? property = null) =>
        value is null ? default : MappingOf(value, name, property).ToField(value);

    /// <summary>Returns a value as a tag stores it, which is empty for null; see <see cref="Field"/>.</summary>
    public static string Tag(object? value, string name, RecordProperty? property = null)
    {
        if (value is null)
        {
            return "";
        }

        string text = MappingOf(value, name, property).ToTag(value);
        return property is null || text is "" || property.Type.IsInstanceOfType(value)
            ? text
            : property.Values.NormalizeTag(text) ?? throw new ArgumentException($"The value of {name} does not fit the {property.Type.Name} tag {property}.");
    }

    private static ValueMapping MappingOf(object value, string name, RecordProperty? property) => property?.Type.IsInstanceOfType(value) == true
        ? property.Values
        : ValueMapping.Of(value.GetType(), name)
            ?? throw new ArgumentException($"The value of {name} is a {value.GetType().Name}, which has no [TsdbConverter].");
}
