using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Tsdb.Model.Records;

/// <summary>Creates records from the rows of InfluxQL results. Immutable.</summary>
internal sealed class RecordReader<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private static RecordReader<T>? _cached;

    private readonly ConstructorInvoker? _constructor; // null for the default value of a struct
    private readonly object?[] _defaults; // of the constructor's parameters, for the ignored properties
    private readonly Target[] _targets;

    private RecordReader()
    {
        RecordProperty[] properties = RecordType.PropertiesOf(typeof(T));
        PropertyInfo[] all = typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        ConstructorInfo? constructor = typeof(T).GetConstructors()
            .Where(candidate => candidate.GetParameters().All(parameter => all.Any(property => Matches(parameter, property))))
            .MaxBy(candidate => candidate.GetParameters().Length);
        if (typeof(T).IsAbstract || (constructor is null && !typeof(T).IsValueType))
        {
            throw new ArgumentException($"The type {typeof(T).Name} needs a public constructor whose parameters have the names and types of properties.");
        }

        ParameterInfo[] parameters = constructor?.GetParameters() ?? [];
        _constructor = constructor is null ? null : ConstructorInvoker.Create(constructor);
        _defaults = [.. parameters.Select(parameter => parameter.HasDefaultValue ? parameter.DefaultValue : null)];
        _targets =
        [
            .. from property in properties
               let position = Array.FindIndex(parameters, parameter => Matches(parameter, property.Info))
               where position >= 0 || property.Info.SetMethod is not null // the others are computed
               select new Target(property, position, position >= 0 ? null : MethodInvoker.Create(property.Info.SetMethod!)),
        ];
    }

    /// <summary>Returns the records of a result, which is enumerated as they are.</summary>
    /// <param name="parts">The result.</param>
    /// <param name="onWarning">Receives each distinct warning; null to throw it.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public static IAsyncEnumerable<T> ReadAsync(IAsyncEnumerable<RecordPart> parts, Action<string>? onWarning, CancellationToken cancellationToken) =>
        (_cached ??= new RecordReader<T>()).EnumerateAsync(parts, onWarning ?? Fail, cancellationToken);

    private static void Fail(string warning) =>
        throw new TsdbRecordException($"The result may be incomplete; pass onWarning to read it anyway. Warning: {warning}");

    private static bool Matches(ParameterInfo parameter, PropertyInfo property) =>
        parameter.ParameterType == property.PropertyType && property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    // The index among the columns followed by the tags, or -1.
    private static int IndexOf(RecordProperty property, string[] names)
    {
        int index = Array.IndexOf(names, property.Column);
        index = index >= 0 ? index : Array.IndexOf(names, property.Info.Name);
        return index >= 0 || property.IsNullable ? index : throw new TsdbRecordException(
            $"The result has no column \"{property.Column}\" for {property}, only {string.Join(", ", names)}. " +
            "Select it, name a column with AS, or make the property nullable.");
    }

    private async IAsyncEnumerable<T> EnumerateAsync(
        IAsyncEnumerable<RecordPart> parts, Action<string> onWarning, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reported = new HashSet<string>();
        object?[] arguments = [.. _defaults];
        await foreach (RecordPart part in parts.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            foreach (string warning in part.Warnings.Where(reported.Add))
            {
                onWarning(warning);
            }

            foreach (RecordTable table in part.Tables)
            {
                string[] names = [.. table.Columns, .. table.Tags.Select(tag => tag.Name)];
                int[] indexes = [.. _targets.Select(target => IndexOf(target.Property, names))];
                foreach (object?[] row in table.Rows)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    yield return Create(table, indexes, row, arguments);
                }
            }
        }
    }

    private T Create(RecordTable table, int[] indexes, object?[] row, object?[] arguments)
    {
        for (int i = 0; i < _targets.Length; i++)
        {
            if (_targets[i].Setter is null)
            {
                arguments[_targets[i].Position] = ValueOf(i);
            }
        }

        object record = _constructor?.Invoke(arguments.AsSpan()) ?? default(T)!;
        for (int i = 0; i < _targets.Length; i++)
        {
            _targets[i].Setter?.Invoke(record, ValueOf(i));
        }

        return (T)record;

        object? ValueOf(int target) => _targets[target].Property.ValueOf(indexes[target] switch
        {
            < 0 => null,
            var index when index < table.Columns.Count => TsdbTable.CellOf(row[index], table.Columns, index),
            var index => table.Tags[index - table.Columns.Count].Value,
        });
    }

    /// <summary>A property that is set by the constructor's parameter at a position, or else by its setter.</summary>
    private sealed record Target(RecordProperty Property, int Position, MethodInvoker? Setter);
}
