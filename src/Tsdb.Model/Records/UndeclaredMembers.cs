using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Tsdb.Model.Records;

/// <summary>Finds the members that <see cref="ApiArguments.RecordMembers"/> does not declare, and that trimming may therefore have removed.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Callers check AreKept, or fail if a member that they need is missing.")]
internal static class UndeclaredMembers
{
    private const BindingFlags Own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // The SDK turns the second switch off in every trimmed program.
    public static bool AreKept(Type type) => (RuntimeFeature.IsDynamicCodeSupported && JsonSerializer.IsReflectionEnabledByDefault)
        || type.GetInterfaces().Append(type).SelectMany(owner => owner.GetCustomAttributes<TsdbPreserveAttribute>()).Any(kept => kept.Type == type);

    /// <summary>Returns the sentence that an error ends with if trimming may be its cause.</summary>
    public static string Advice(Type type) => AreKept(type) ? "" : $" In a trimmed or native program, add [TsdbPreserve(typeof({type.Name}))] to the type.";

    public static ConstructorInfo[] Constructors(Type type) => type.GetConstructors(Own);

    public static FieldInfo[] Fields(Type? type) => type is null ? [] : [.. type.GetFields(Own), .. Fields(type.BaseType)];

    public static PropertyInfo[] Properties(Type type) =>
    [
        .. type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.GetMethod is not null && property.GetIndexParameters() is []),
    ];

    /// <summary>Returns the properties of the interfaces that a type inherits or implements.</summary>
    public static IEnumerable<PropertyInfo> InterfaceProperties(Type type) => type.GetInterfaces().SelectMany(Properties);

    /// <summary>Returns true if one property is, overrides or implements the other.</summary>
    public static bool AreSame(PropertyInfo inherited, PropertyInfo property) => inherited.Name == property.Name
        && (inherited.DeclaringType!.IsInterface
            || inherited.GetMethod!.GetBaseDefinition().DeclaringType == property.GetMethod!.GetBaseDefinition().DeclaringType);

    /// <summary>Returns the setter, which reflection shows only on a base type if it is private there, or if only the getter is overridden.</summary>
    public static MethodInfo? Setter(PropertyInfo property)
    {
        MethodInfo? setter = property.SetMethod;
        for (Type? type = property.DeclaringType; setter is null && type is not null; type = type.BaseType)
        {
            setter = Properties(type).FirstOrDefault(inherited => AreSame(inherited, property))?.SetMethod;
        }

        return setter;
    }

    /// <summary>Returns true for the field that the compiler generates for a property, or that has its name by convention.</summary>
    public static bool Backs(FieldInfo field, PropertyInfo property) => field.FieldType == property.PropertyType
        && new[] { $"<{property.Name}>k__BackingField", $"<{property.Name}>P", $"_{property.Name}", $"m_{property.Name}", property.Name }
            .Contains(field.Name, StringComparer.OrdinalIgnoreCase);
}
