using System.Text;
using Google.Protobuf;
using Snappier;

namespace Tsdb.Metamorphic.Tests.Calls;

/// <summary>An HTTP request, which is a GET if it has no body.</summary>
internal sealed record Request(string Path, byte[]? Body = null, string? ContentType = null)
{
    public const string ProtobufType = "application/x-protobuf";

    public bool IsPut { get; init; }

    public HttpMethod Method => Body is null ? HttpMethod.Get : IsPut ? HttpMethod.Put : HttpMethod.Post;

    public static Request Get(string path, params (string Name, string? Value)[] parameters) => new(PathOf(path, parameters));

    public static Request Post(string path, params (string Name, string? Value)[] parameters) => new(PathOf(path, parameters), []);

    public Request With(string text, string contentType = "text/plain") => this with { Body = Encoding.UTF8.GetBytes(text), ContentType = contentType };

    public Request With(IMessage message) => this with { Body = Snappy.CompressToArray(message.ToByteArray()), ContentType = ProtobufType };

    public override string ToString() => Uri.UnescapeDataString(Path);

    private static string PathOf(string path, (string Name, string? Value)[] parameters) =>
        $"{path}?{string.Join('&', parameters.Where(own => own.Value is not null).Select(own => $"{own.Name}={Uri.EscapeDataString(own.Value!)}"))}";
}

/// <summary>A whole response.</summary>
internal sealed record Reply(int Status, byte[] Body)
{
    public string Text => field ??= Encoding.UTF8.GetString(Body);

    public bool IsSuccess => Status < 300;
}
