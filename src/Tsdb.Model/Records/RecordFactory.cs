using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Tsdb.Model.Records;

/// <summary>Creates records through their constructor, setters and backing fields, with defaults for the values that a row lacks. Immutable.</summary>
internal sealed class RecordFactory<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private readonly RecordProperty[] _properties;
    private readonly bool _isSql;
    private readonly ConstructorInvoker? _constructor; // null for the default value of a struct
    private readonly object?[] _defaults; // of the constructor's parameters
    private readonly List<(int Index, int Position, bool IsOptional)> _parameters = [];
    private readonly List<(int Index, MethodInvoker Setter, bool IsOptional)> _setters = [];
    private readonly List<(int Index, FieldInfo? Field)> _readOnly = [];

    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public RecordFactory(bool isSql)
    {
        _isSql = isSql;
        _properties = isSql ? RecordType.SqlPropertiesOf(typeof(T)) : RecordType.PropertiesOf(typeof(T));
        PropertyInfo[] all = typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        ConstructorInfo? constructor = ConstructorOf(all);
        ParameterInfo[] parameters = constructor?.GetParameters() ?? [];
        _constructor = constructor is null ? null : ConstructorInvoker.Create(constructor);
        _defaults = [.. parameters.Select(parameter => parameter.HasDefaultValue ? parameter.DefaultValue : null)];

        // If all state is in properties, one without a setter or a field is computed from the others.
        FieldInfo[] fields = UndeclaredMembers.Fields(typeof(T));
        bool hasOtherState = !UndeclaredMembers.AreKept(typeof(T)) || fields.Any(field => !all.Any(property => UndeclaredMembers.Backs(field, property)));
        foreach ((int index, RecordProperty property) in _properties.Index())
        {
            PropertyInfo info = property.Info;
            bool isOptional = !property.IsTime && !info.IsDefined(typeof(RequiredMemberAttribute)) && !info.IsDefined(typeof(JsonRequiredAttribute));
            FieldInfo? backing = fields.FirstOrDefault(field => UndeclaredMembers.Backs(field, info));
            if (parameters.FirstOrDefault(parameter => Matches(parameter, info)) is { } match)
            {
                _parameters.Add((index, match.Position, isOptional && match.HasDefaultValue));
            }
            else if (UndeclaredMembers.Setter(info) is { } setter)
            {
                _setters.Add((index, MethodInvoker.Create(setter), isOptional));
            }
            else if (backing is not null || hasOtherState)
            {
                _readOnly.Add((index, backing));
            }
        }
    }

    /// <summary>Returns the function that creates the record of a row of a table. It is not thread-safe.</summary>
    public Func<object?[], T> Bind(RecordTable table, Action<string> onHint)
    {
        var columns = new RecordColumns(table, _properties, _isSql);
        foreach (int index in _parameters.Select(each => each.Index).Concat(_setters.Select(each => each.Index)).Where(columns.IsMisnamed))
        {
            onHint(columns.DescribeAbsence(index));
        }

        object?[] arguments = [.. _defaults];
        return row => Create(columns, row, arguments);
    }

    private static ConstructorInfo? ConstructorOf(PropertyInfo[] properties)
    {
        if (typeof(T).IsAbstract)
        {
            throw new ArgumentException(
                $"The type {typeof(T).Name} is abstract, and a row does not record its type. Read a type that derives from it, from this type's measurement.");
        }

        ConstructorInfo? constructor = UndeclaredMembers.Constructors(typeof(T))
            .Where(candidate => candidate.IsPublic || !typeof(T).IsValueType || candidate.IsDefined(typeof(JsonConstructorAttribute)))
            .Where(candidate => candidate.GetParameters().All(parameter => properties.Any(property => Matches(parameter, property))))
            .MaxBy(candidate => (candidate.IsDefined(typeof(JsonConstructorAttribute)), candidate.IsPublic, candidate.GetParameters().Length));
        return constructor is not null || typeof(T).IsValueType ? constructor : throw new ArgumentException(
            $"The type {typeof(T).Name} needs a constructor whose parameters have the names and types of properties.{UndeclaredMembers.Advice(typeof(T))}");
    }

    private static bool Matches(ParameterInfo parameter, PropertyInfo property) =>
        parameter.ParameterType == property.PropertyType && property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    // An empty tag is omitted, so any other default would replace a value that was written.
    private static bool CanDefaultTo(RecordProperty property, object? value) =>
        property is { IsTag: true, IsString: true } ? value is "" : value is not null || property.Type.IsValueType;

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "The type has a boxed instance, and no constructor is called.")]
    private static bool IsZero(object? value) => value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));

    private static bool Holds(object record, RecordProperty property, object? value) => (property.GetValue(record), value) switch
    {
        (null or "", null or "") when property.IsTag => true,
        (DateTime actual, DateTime stored) when property.IsTime => actual == stored || actual.ToUniversalTime() == stored,
        ({ } actual, { } stored) when property.Values.HasConverter => property.Values.ToTag(actual) == property.Values.ToTag(stored),
        var (actual, stored) => StructuralComparisons.StructuralEqualityComparer.Equals(actual, stored),
    };

    private T Create(RecordColumns columns, object?[] row, object?[] arguments)
    {
        foreach ((int index, int position, bool isOptional) in _parameters)
        {
            if (!columns.TryRead(row, index, out arguments[position]))
            {
                arguments[position] = isOptional && CanDefaultTo(_properties[index], _defaults[position]) ? _defaults[position] : throw columns.Missing(index);
            }
        }

        object record = _constructor?.Invoke(arguments.AsSpan()) ?? default(T)!;
        foreach ((int index, MethodInvoker setter, bool isOptional) in _setters)
        {
            if (columns.TryRead(row, index, out object? value))
            {
                setter.Invoke(record, value);
                continue;
            }

            // Zero may mean that there is no initializer, so it must not stand in for an empty interval or a misnamed column.
            object? initial = isOptional ? _properties[index].GetValue(record) : throw columns.Missing(index);
            if (!CanDefaultTo(_properties[index], initial) || (IsZero(initial) && !columns.MayPredate(row, index)))
            {
                throw columns.Missing(index);
            }
        }

        SetReadOnly(record, columns, row);
        return (T)record;
    }

    private void SetReadOnly(object record, RecordColumns columns, object?[] row)
    {
        foreach ((int index, FieldInfo? field) in _readOnly)
        {
            if (field is not null && columns.TryRead(row, index, out object? value) && !Holds(record, _properties[index], value))
            {
                field.SetValue(record, value);
            }
        }

        // Only now are all the values set that a getter may compute with.
        foreach ((int index, _) in _readOnly)
        {
            if (columns.HasValue(row, index) && columns.TryRead(row, index, out object? value) && !Holds(record, _properties[index], value))
            {
                throw new TsdbRecordException(
                    $"The property {_properties[index]} cannot be set to its stored value. Give it a setter, which may be private, a constructor parameter, " +
                    $"or [TsdbIgnore].{UndeclaredMembers.Advice(typeof(T))}");
            }
        }
    }
}
