"""An MCP server without the package, which starts at once. It logs to standard output, and breaks the protocol on request."""

import json
import os
import sys
import time
from pathlib import Path
from urllib.parse import urlencode

NAMES = ("pid", "hang", "flood", "reject", "table", "outage", "ignore", "search")
TOOLS = [{"name": name, "inputSchema": {"type": "object"}} for name in NAMES]


def call(tool, arguments):
    if tool == "hang":
        time.sleep(600)
    if tool == "reject":
        return {"error": {"code": -32602, "message": "bad arguments"}}
    if tool == "outage":
        return {"error": {"code": -32603, "message": "database is down"}}
    if "say" in arguments:
        return {"result": {"content": [{"type": "text", "text": arguments["say"]}]}}
    if tool == "search":
        text = f"404 for /find?{urlencode({'a': os.environ['SEARCH_KEY'], 'b': sys.argv[-1]})}"
        return {"result": {"content": [{"type": "text", "text": text}], "isError": True}}
    if tool == "table":
        return {"result": {"content": [], "structuredContent": {"rowCount": 2}}}
    text = "x" * (1 << 24) if tool == "flood" else str(os.getpid())
    return {"result": {"content": [{"type": "text", "text": text}]}}


def page(cursor):
    """Lists one tool per page if CURSORS has the cursors that follow the pages."""
    following = json.loads(os.environ.get("CURSORS", "[]"))
    if not following:
        return {"result": {"tools": TOOLS}}
    index = [None, *following].index(cursor)
    if index == len(following):
        return {"error": {"code": -32602, "message": "invalid cursor"}}
    return {"result": {"tools": [TOOLS[index]], "nextCursor": following[index]}}


def respond(method, params):
    if method == "initialize":
        info = {"name": "bare", "version": "1"}
        return {"result": {"protocolVersion": params["protocolVersion"], "capabilities": {"tools": {}}, "serverInfo": info}}
    return page(params.get("cursor")) if method == "tools/list" else call(params["name"], params.get("arguments") or {})


print("Starting up", flush=True)
ignored = {}
for request in map(json.loads, sys.stdin):
    params = request.get("params") or {}
    if params.get("name") == "ignore":
        ignored[request["id"]] = params["name"]
    elif request["method"] == "notifications/cancelled" and sys.argv[1:]:
        Path(sys.argv[1]).write_text(ignored[params["requestId"]])
    elif "id" in request:
        response = respond(request["method"], params)
        print(json.dumps({"jsonrpc": "2.0", "id": request["id"], **response}), flush=True)
