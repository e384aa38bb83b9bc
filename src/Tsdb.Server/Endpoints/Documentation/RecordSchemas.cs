using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Endpoints.Documentation;

/// <summary>Adds a named schema for each <see cref="JsonSerializableAttribute"/> of the serializer contexts. Other records are inlined.</summary>
internal sealed class RecordSchemas(JsonSerializerContext[] serializers) : IOpenApiDocumentTransformer
{
    /// <inheritdoc/>
    public async Task TransformAsync(OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        (JsonTypeInfo Info, string Name)[] named =
        [
            .. from serializer in serializers
               from entry in serializer.GetType().CustomAttributes
               where entry.AttributeType == typeof(JsonSerializableAttribute)
               let type = (Type)entry.ConstructorArguments[0].Value!
               where !type.IsPrimitive
               select (serializer.GetTypeInfo(type)!, entry.NamedArguments is [var name] ? (string)name.TypedValue.Value! : type.Name),
        ];
        Dictionary<Type, string> names = named.ToDictionary(entry => entry.Info.Type, entry => entry.Name);
        names[typeof(UnixTime)] = "Time"; // defined in schemas.json
        foreach ((JsonTypeInfo info, string name) in named)
        {
            document.AddComponent(name, Refine(await context.GetOrCreateSchemaAsync(info.Type, null, cancellationToken), info, names));
        }
    }

    // The generator describes what could be deserialized. In a response, null members are omitted and all others are always present.
    private static OpenApiSchema Refine(OpenApiSchema schema, JsonTypeInfo info, Dictionary<Type, string> names)
    {
        schema.Type &= ~JsonSchemaType.Null;
        schema.Format = null; // the width of a number is not part of the API
        schema.Default = null;
        schema.Required = new HashSet<string>();
        foreach (JsonPropertyInfo property in info.Properties.Where(property => property.Get is not null)) // an ignored one has no getter
        {
            var member = (MemberInfo)property.AttributeProvider!;
            bool writesNull = member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Never };
            if ((schema.Properties![property.Name] = Nested(schema.Properties[property.Name], property.PropertyType)) is OpenApiSchema inlined)
            {
                inlined.Type |= writesNull ? JsonSchemaType.Null : 0;
                inlined.Enum = member.GetCustomAttribute<AllowedValuesAttribute>()?.Values.Select(value => (JsonNode)(string)value!).ToList();
            }

            if (writesNull || !property.IsGetNullable)
            {
                schema.Required.Add(property.Name);
            }
        }

        if (info.Kind == JsonTypeInfoKind.Enumerable)
        {
            schema.Items = Nested(schema.Items, info.ElementType!);
        }

        return schema;

        IOpenApiSchema Nested(IOpenApiSchema? nested, Type type) => names.TryGetValue(type, out string? name) ? new OpenApiSchemaReference(name)
            : type == typeof(Rfc3339Time) ? new OpenApiSchema { Type = JsonSchemaType.String, Format = "date-time" }
            : type == typeof(object) ? new OpenApiSchema { Type = JsonSchemaType.String | JsonSchemaType.Number | JsonSchemaType.Boolean | JsonSchemaType.Null }
            : Refine((OpenApiSchema)nested!, info.Options.GetTypeInfo(type), names);
    }
}
