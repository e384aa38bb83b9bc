using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Tsdb.Model.Records;

namespace Tsdb;

/// <summary>Describes a record type for <see cref="TsdbMapping.Register"/>. Each method stands for an attribute; other members keep their defaults.</summary>
/// <typeparam name="T">The record type.</typeparam>
public sealed class TsdbMappingBuilder<T>
{
    private readonly Dictionary<string, Attribute[]> _members = [];

    internal TsdbMappingBuilder()
    {
    }

    /// <summary>Names the measurement, like <see cref="TsdbMeasurementAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Measurement(string name) => Set(RecordAttributes.OwnKey, new TsdbMeasurementAttribute(name));

    /// <summary>Decides on records with equal tags and times, like <see cref="TsdbDuplicatesAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Duplicates(TsdbDuplicates duplicates) => Set(RecordAttributes.OwnKey, new TsdbDuplicatesAttribute(duplicates));

    /// <summary>Makes a property a tag, like <see cref="TsdbTagAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Tag<TValue>(Expression<Func<T, TValue>> property, string? name = null) => Set(NameOf(property), new TsdbTagAttribute(name));

    /// <summary>Names the field of a property, like <see cref="TsdbFieldAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Field<TValue>(Expression<Func<T, TValue>> property, string name) => Set(NameOf(property), new TsdbFieldAttribute(name));

    /// <summary>Makes a property the time.</summary>
    public TsdbMappingBuilder<T> Time<TValue>(Expression<Func<T, TValue>> property) => Field(property, RecordProperty.TimeColumn);

    /// <summary>Omits a property or field, like <see cref="TsdbIgnoreAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Ignore<TValue>(Expression<Func<T, TValue>> member) => Set(NameOf(member), new TsdbIgnoreAttribute());

    /// <summary>Sets the converter of a property, like <see cref="TsdbConverterAttribute"/>.</summary>
    public TsdbMappingBuilder<T> Convert<TValue>(
        Expression<Func<T, TValue>> property, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] Type converterType) =>
        Set(NameOf(property), new TsdbConverterAttribute(converterType));

    internal Dictionary<string, Attribute[]> Build() => new(_members);

    private static string NameOf(LambdaExpression member)
    {
        ArgumentNullException.ThrowIfNull(member);
        return member.Body is MemberExpression { Expression: ParameterExpression } access
            ? access.Member.Name
            : throw new ArgumentException($"The expression {member} must name a member of {typeof(T).Name}, as record => record.Name does.", nameof(member));
    }

    private TsdbMappingBuilder<T> Set(string member, Attribute attribute)
    {
        _members[member] = [.. _members.GetValueOrDefault(member, []).Where(other => other.GetType() != attribute.GetType()), attribute];
        return this;
    }
}
